package agent

import (
	"cmp"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/internal/agent/edit"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// plugins says how a host has plugins. That of tundish brings the hooks that init --wake
// writes, and leaves the mail to a hook that init has installed (SETUP-10).
type plugins struct {
	enabled func(Place) string            // the ID of ours, such as tundish@tundish; empty without it
	watch   func(Place, string) []Finding // what decides whether its hooks run
	remove  string                        // the command that removes the plugin behind it
}

// Plugin is tundish among the plugins of a host.
type Plugin struct {
	ID     string
	Remove string // the host's command that removes it
}

// Plugin finds the plugin of tundish. ok is false if a session in the project's folder
// does not have it.
func (h Host) Plugin(p Place) (plugin Plugin, ok bool) {
	if h.plugins.enabled == nil {
		return plugin, false
	}
	id := h.plugins.enabled(p)
	return Plugin{id, h.plugins.remove + " " + id}, id != ""
}

// plugged reports whether the plugin delivers, and if so, what is known of it.
func (r *Report) plugged(h Host, p Place, who string) bool {
	plugin, ok := h.Plugin(p)
	if !ok || h.Served(p) != "" {
		return false
	}
	r.Plugin, r.Subscriber = plugin.ID, cmp.Or(who, h.Name)
	r.Events, r.Wakes, r.InPlace, r.Delivers = h.HookEvents(), true, true, true
	r.Add(good(fmt.Sprintf("the plugin %s has the hooks that deliver mail and wake idle sessions, for %s in sessions without %s", plugin.ID, h.Name, NameVariable)))
	binary, err := exec.LookPath("tundish")
	if r.Binary = binary; err != nil {
		r.Add(bad("the plugin finds no program tundish on the PATH", "install it there"))
	} else {
		r.Add(good(r.Binary + " is there and can be run"))
	}
	if win.Is {
		state := Bad
		if h.Name == "claude-code" { // it uses Git Bash if that is installed
			state = Note
		}
		r.Add(Finding{state, "the plugin's hooks need /bin/sh, and do not run in PowerShell", "run " + h.Init(p, "", nil)})
	}
	r.Add(h.plugins.watch(p, plugin.ID)...)
	return true
}

// besidePlugin says which of the two delivers where there are a hook and the plugin.
func (r *Report) besidePlugin(h Host, p Place, plugin Plugin) {
	if h.Served(p) != "" {
		r.Add(Finding{
			Note, "the plugin " + plugin.ID + " leaves the mail to this hook",
			"to let the plugin deliver, remove the hook: " + CommandLine(slices.Concat([]string{"tundish", "init", h.Name, "--remove"}, scope(p))...),
		})
		return
	}
	r.Add(Finding{Note, "until this hook runs, mail is left to the plugin " + plugin.ID + ", for " + h.Name, ""})
}

func scope(p Place) []string {
	if p.Project {
		return []string{"--project"}
	}
	return nil
}

// isPlugin reports whether the ID of a plugin, which ends with its marketplace, is ours.
func isPlugin(id string) bool { return strings.HasPrefix(id, "tundish@") }

// claudePlugin looks into the settings in which Claude Code lists plugins. Those of the
// project come after the user's, and may switch a plugin off.
func claudePlugin(p Place) (enabled string) {
	for _, path := range claudeFiles(p) {
		for _, plugin := range edit.Items(edit.Member(readJSON(path), "enabledPlugins")) {
			switch {
			case !isPlugin(plugin.Name()):
			case edit.Raw(plugin.Value) == "true":
				enabled = plugin.Name()
			case enabled == plugin.Name():
				enabled = ""
			}
		}
	}
	return enabled
}

func codexPlugin(p Place) string {
	config, _ := readCodexConfig(filepath.Join(codexHome(p), "config.toml")) // without it there are no plugins
	for id, plugin := range config.Plugins {
		if isPlugin(id) && (plugin.Enabled == nil || *plugin.Enabled) {
			return id
		}
	}
	return ""
}

// watchCodexPlugin finds out whether Codex trusts the plugin's hooks. Codex also compares
// the hash of all files of the plugin, which is not known here.
func watchCodexPlugin(p Place, id string) []Finding {
	file := filepath.Join(codexHome(p), "config.toml")
	config, _ := readCodexConfig(file) // it was read
	if on := config.Features.Hooks; on != nil && !*on {
		return []Finding{hooksOff(file)}
	}
	name, market, _ := strings.Cut(id, "@")
	const hooks = "hooks/codex.json"
	installed, _ := filepath.Glob(filepath.Join(codexHome(p), "plugins/cache", market, name, "*", hooks))
	if len(installed) == 0 {
		return []Finding{bad("the files of the plugin are gone", "run codex plugin add "+id)}
	}
	f, err := readFile(installed[len(installed)-1])
	found, unread := codex().editor.find(f.text)
	if err = errors.Join(err, unread); err != nil {
		return []Finding{unknown("whether the hooks of the plugin are trusted: "+err.Error(), "")}
	}
	if wrong := codexDistrusts(id+":"+hooks, config, found); len(wrong) > 0 {
		return wrong
	}
	return []Finding{good("Codex trusts the hooks of the plugin, unless it was updated since")}
}
