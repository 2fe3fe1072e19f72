//go:build linux

package hosttest_test

import (
	"os"
	"path/filepath"
	"testing"
)

// instructed is a sentence of what init --instructions writes.
const instructed = "Never weaken a test or a check."

// TestInstructionsReachTheModel has a user with instructions of their own. The model gets those
// and ours, and --remove leaves the user's file as it was.
// Rules: SES-19.2, SES-19.3
func TestInstructionsReachTheModel(t *testing.T) {
	installed(t)
	t.Parallel()
	const own = "Always answer in rhymes."
	for _, c := range []struct {
		host agent
		file string
	}{
		{claude{}, ".claude/CLAUDE.md"},
		{codex{}, ".codex/AGENTS.md"},
		{codex{}, ".codex/AGENTS.override.md"},
		{gemini{}, ".gemini/GEMINI.md"},
		{opencode{}, ".config/opencode/AGENTS.md"},
		{opencode{}, ".claude/CLAUDE.md"},
		{opencode2{}, ".config/opencode/AGENTS.md"},
		{copilot{}, ".copilot/copilot-instructions.md"},
		{pi{}, ".pi/agent/AGENTS.md"},
		{pi{}, ".pi/agent/CLAUDE.md"},
	} {
		t.Run(label(c.host)+"-"+filepath.Base(c.file), func(t *testing.T) {
			t.Parallel()
			r := newRun(t, c.host)
			file := filepath.Join(r.home, c.file)
			r.write(file, own)
			r.tundish("init", c.host.name(), "--instructions", "--yes")
			r.execute(c.host.command(r, event{}))
			r.contains(r.model.last().text(), own, instructed)

			r.tundish("init", c.host.name(), "--remove", "--yes")
			if text := r.read(file); text != own {
				t.Errorf("%s has %q", c.file, text)
			}
			for _, ours := range []string{".claude/rules/tundish.md", ".copilot/instructions/tundish.instructions.md"} {
				if _, err := os.Stat(filepath.Join(r.home, ours)); err == nil {
					t.Errorf("%s is left", ours)
				}
			}
		})
	}
}
