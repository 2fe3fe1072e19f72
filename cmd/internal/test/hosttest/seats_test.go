//go:build linux

package hosttest_test

import (
	"path/filepath"
	"regexp"
	"slices"
	"testing"
)

// seat is a way to run a host that somebody attends.
type seat struct {
	name string
	host agent
	// open returns a session that has had a turn. The variables are added to the host's.
	open func(r *run, folder, name string, env ...string) *session
}

var (
	claudeTerminal = inTerminal("claude-code", claude{})
	codexTerminal  = inTerminal("codex", codex{})
	background     = seat{"claude-bg", claude{}, openBackground}
	sdk            = inSDK("sdk-ts", 2) // after one prompt it could still be a script
	editor         = inSDK("claude-vscode", 1)
	desktop        = inSDK("claude-desktop", 1)
	codexApp       = seat{"codex-app", codex{}, openCodexApp}
)

// inEach runs a test in several seats side by side.
func inEach(t *testing.T, seats []seat, test func(*testing.T, seat)) {
	installed(t)
	t.Parallel()
	for _, at := range seats {
		t.Run(at.name, func(t *testing.T) {
			t.Parallel()
			test(t, at)
		})
	}
}

// chat has a turn, and returns when the screen shows its answer.
func (s *session) chat() {
	s.run.t.Helper()
	text := "Think about " + s.unique() + "."
	s.prompt(text)
	s.await(`(?s)` + regexp.QuoteMeta(s.label+text) + `.*` + reply)
}

func inTerminal(title string, h agent, flags ...string) seat {
	return seat{title, h, func(r *run, folder, name string, env ...string) *session {
		p := h.command(r, event{})
		s := r.openWith(h, folder, name, process{argv: slices.Insert(p.argv, 1, flags...), env: append(p.env, env...)})
		s.chat()
		return s
	}}
}

// openBackground attaches a terminal to a session of `claude --bg`, for its dialogs. All such
// sessions must have one address for the model, so the key is in the prompt. They run in manual
// mode: auto mode needs its maker's server, and asks nobody in the background.
func openBackground(r *run, folder, name string, env ...string) *session {
	s := r.newSession(name)
	s.terminal = r.sit(claude{}, folder, process{
		argv: []string{"sh", "-c", `claude attach "$(claude --bg --permission-mode default "$0" | awk '/attach/ { print $3 }')"`, s.key},
		env:  append(claude{}.env(r), env...),
	})
	s.await(reply)
	return s
}

// sdkProgram is the command of a program that uses the Agent SDK. With a prompt it is a one-shot script.
func (r *run) sdkProgram(prompt ...string) []string {
	return append([]string{
		"node", absolute(r.t, "testdata/apps/sdk.mjs"),
		need(r.t, "claude-sdk/node_modules/@anthropic-ai/claude-agent-sdk/sdk.mjs"), filepath.Join(r.bin, "claude"),
	}, prompt...)
}

func inSDK(entry string, prompts int) seat {
	return seat{entry, claude{}, func(r *run, folder, name string, env ...string) *session {
		env = slices.Concat(claude{}.env(r), env, []string{"CLAUDE_CODE_ENTRYPOINT=" + entry})
		s := r.openWith(claude{}, folder, name, process{argv: r.sdkProgram(), env: env})
		for range prompts {
			s.chat()
		}
		return s
	}}
}

func (r *run) codexApp() process {
	return process{argv: []string{"node", absolute(r.t, "testdata/apps/codex.mjs")}, env: codex{}.command(r, event{}).env}
}

func openCodexApp(r *run, folder, name string, _ ...string) *session {
	app := r.sit(codex{}, folder, r.codexApp())
	app.await(codex{}.look().ready)
	return app.converse(name)
}

// converse begins a conversation in the Codex app that runs in this terminal.
func (s *terminal) converse(name string) *session {
	c := s.run.newSession(name)
	c.terminal, c.label = s, c.key+" "
	c.chat()
	return c
}

// beside opens another session like this one in a folder. In the Codex app, they share the process.
func (s *session) beside(at seat, folder, name string) *session {
	if s.label != "" {
		return s.converse(name)
	}
	return at.open(s.run, folder, name)
}
