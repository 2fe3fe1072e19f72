//go:build unix

package poller

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

// Rules: WATCH-16.1, WATCH-16.3
func TestMachineIsKeptAwakeFromAPushUntilJustAfterItsResult(t *testing.T) {
	folder := t.TempDir()
	if err := os.WriteFile(filepath.Join(folder, "caffeinate"), []byte("#!/bin/sh\nread line\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", folder)
	r := newRig(t)
	s, p := r.open("fixer", "fix"), r.start(false)
	defer p.hold.Release()
	afterRound := func(when string, want bool) {
		t.Helper()
		if _, err := p.round(t.Context()); err != nil {
			t.Fatal(err)
		}
		if problems := p.keepAwake(t.Context()); problems != nil || (p.hold.roundsLeft > 0) != want {
			t.Errorf("%s: it holds for %d rounds, with the problems %q; want a hold: %t", when, p.hold.roundsLeft, problems, want)
		}
	}

	p.KeepAwake = time.Hour
	r.repo.Run("fix", "CI", "test")
	afterRound("during somebody else's build", false)
	r.push(s)
	job := r.repo.Run("fix", "CI", "test").Job("test")
	afterRound("during the session's build", true)
	p.KeepAwake = 0
	afterRound("once it is turned off", false)
	p.KeepAwake = time.Hour
	afterRound("once it is on again", true)
	job.Pass()
	afterRound("at the result", true)
	afterRound("a round later", false)
	s.Working, s.WorkedAt = true, time.Now().UnixMicro()
	afterRound("in a turn", true)
}
