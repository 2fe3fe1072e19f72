package agent

import (
	"context"
	_ "embed" // for the plugins
	"os/exec"
	"regexp"
	"time"
)

// opencode is opencode, which has no hooks but plugins: one file of ours, which
// describes the event on standard input and takes plain text. At session.idle it
// sends the text as a prompt.
func opencode() Host {
	return Host{
		Name: "opencode", Title: "opencode", Proven: true, MaxBytes: Budget, Stdin: true, ReportsSubagents: true,
		Limit: "5000 ms", Start: "opencode",
		Sessions: opencodeSessions(),
		Events: []Event{
			{Name: "chat.message", Form: Text, Hooked: true},
			{Name: "tool.execute.after", Form: Text, Hooked: true},
			{Name: "session.idle", Form: Text, Continues: true, Hooked: true},
		},
		file: location{project: ".opencode/plugins/tundish.js", variable: "XDG_CONFIG_HOME", folder: ".config", name: "opencode/plugins/tundish.js"},
		wakeFiles: []Host{
			opencodeFile("tundish-wake.js").withScript(script{text: opencodeWakeText, waits: true, sums: []string{
				"ba248d7d0efea57c3b7c3c62ee16c22aa1e6a561d17c5fb8dd1257f4ac145528",
				"dc5702b7e0a89eed9647d02c8b096b371101f5a7e219e0031db0d153138da75c",
			}}),
			opencodePlugins(),
		},
		memory:  memory{files: opencodeMemory},
		version: checkOpencodeVersion,
		after: func(Place) []string {
			return []string{"with a plugin there, opencode installs @opencode-ai/plugin beside it when it starts first, which needs the network"}
		},
	}.withScript(script{text: pluginText, sums: []string{
		"65b496ef51b77e25eed45018257a6b8e2f6e5398f3071cd7e5693ca47ac701b8",
		"b1f094ae6e709db45ab1647a0603751793ad910a57b33e2467d4b8a127124079",
		"4e0e20b61d97bc5cb94616cca491ce74c62ec5cfedf381a458b56710e3e308f4",
	}})
}

// checkOpencodeVersion reports an opencode from version 2 on, which refuses plugins for version 1.
// It reports nothing if the program is missing, or does not name its version in time.
func checkOpencodeVersion(ctx context.Context) []Finding {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	cmd := exec.CommandContext(ctx, "opencode", "--version")
	cmd.WaitDelay = time.Second
	printed, _ := cmd.Output()
	version := regexp.MustCompile(`(\d+)\.\d+\.\d+`).FindStringSubmatch(string(printed))
	if version == nil || version[1] == "0" || version[1] == "1" {
		return nil
	}
	return []Finding{bad(
		"opencode "+version[0]+" cannot load tundish's plugins, so its sessions get no mail and are not woken",
		"use opencode 1, or send prompts with the outbox; see tundish docs how-to-opencode",
	)}
}

// opencodePlugins lists the plugins of the terminal interface, which alone knows the
// session on the screen.
func opencodePlugins() Host {
	h := opencodeFile("tui.json")
	h.editor = listed{"plugin", "./tundish-wake.js"}
	return h
}

// opencodeFile is a file in the user's folder of opencode, which wakes idle sessions.
func opencodeFile(name string) Host {
	return Host{
		Name: "opencode", Title: "opencode", Events: []Event{{Name: "mail", Hooked: true}},
		file: location{variable: "XDG_CONFIG_HOME", folder: ".config", name: "opencode/" + name},
	}
}

//go:embed opencode_plugin.js
var pluginText string

//go:embed opencode_wake.js
var opencodeWakeText string
