//go:build linux

package hosttest_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Rules: SES-8.6
func TestArchivingClosesAConversationOfCodex(t *testing.T) {
	t.Parallel()
	r := newRun(t, codex{})
	r.withGitHub()
	archived := codexApp.open(r, "app", "app.codex")
	kept := archived.converse("app.codex-2")
	r.waits(2)

	archived.say(archived.label+"/archive", func() bool { return len(r.processes("wake")) == 1 })

	next := kept.converse("app.codex") // the name is free again
	r.waits(2)
	kept.answers(kept, next)
	next.answers(kept, next)
}

// Codex ends the conversation that /clear has left about a minute later. The terminal has had no
// prompt since, so its record still names that conversation.
// Rules: SES-8.6
func TestClearClosesNoTerminalOfCodex(t *testing.T) {
	t.Parallel()
	r := newRun(t, codex{})
	ended := filepath.Join(r.home, "ended")
	witness := object{"type": "command", "command": "touch " + ended, "timeout": 3}
	r.write(filepath.Join(r.home, ".codex", "hooks.json"), compact(object{"hooks": object{"SessionEnd": []object{{"hooks": []object{witness}}}}}))
	r.withGitHub()
	s := codexTerminal.open(r, "app", "app.codex")
	r.waits(1)

	s.say("/clear", func() bool { return !s.shows(reply) })
	s.model = r.model // its key has gone with the first prompt
	r.until("Codex has ended the conversation", func() bool {
		_, err := os.Stat(ended)
		return err == nil
	})
	rest() // for tundish's hook, which runs beside the witness

	if agents := r.tundish("agents"); strings.Contains(agents, "closed") {
		t.Errorf("the terminal was closed: %s", agents)
	}
	s.gets("MAIL-after-the-end")
}
