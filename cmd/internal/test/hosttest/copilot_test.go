//go:build linux

package hosttest_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// copilot is GitHub Copilot CLI, with a model of the user's own.
type copilot struct{}

func (copilot) name() string { return "copilot" }

func (copilot) version(t *testing.T) string {
	return packageVersion(t, "copilot/node_modules/@github/copilot")
}

func (copilot) events() []event {
	return []event{
		{name: "sessionStart", when: atPrompt, like: "sessionStart"},
		{name: "userPromptSubmitted", when: atPrompt, like: "userPromptSubmitted"},
		{name: "preToolUse", when: atTool, like: "postToolUse"},
		{name: "postToolUse", when: atTool, like: "postToolUse"},
		{name: "agentStop", when: atStop, like: "agentStop"},
	}
}

func (copilot) shell(command string) call {
	return call{name: "bash", args: object{"command": command, "description": "Run a command"}}
}

func (copilot) hooks(r *run) string {
	return filepath.Join(r.home, ".copilot", "hooks", "tundish.json")
}

func (copilot) look() look { return look{ready: "❯", dialog: "Do you want to"} }

func (copilot) prepare(r *run) {
	r.link("copilot", "copilot/node_modules/.bin/copilot")
	r.writeJSON(filepath.Join(r.home, ".copilot", "config.json"), object{"trustedFolders": r.projects()})
}

func (copilot) connect(r *run, server ...string) {
	r.command(r.env, append([]string{"copilot", "mcp", "add", "tundish", "--"}, server...)...)
}

func (copilot) tool(name string, args object) call { return call{name: "tundish-" + name, args: args} }

func (c copilot) only(r *run, e event) {
	r.onlyHook(c.hooks(r), e)
	r.write(c.hooks(r), strings.ReplaceAll(r.read(c.hooks(r)), "--event "+e.like, "--event "+e.name))
}

func (copilot) command(r *run, _ event) process {
	return process{
		argv: slices.Concat([]string{"copilot"}, r.permit, []string{"-p", prompt}),
		env: []string{
			"COPILOT_OFFLINE=true", "COPILOT_PROVIDER_BASE_URL=" + r.model.url + "/v1", "COPILOT_PROVIDER_API_KEY=invented-for-the-model",
			"COPILOT_MODEL=stub-model", "COPILOT_AUTO_UPDATE=false",
		},
	}
}
