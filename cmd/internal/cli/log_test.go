package cli

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"
)

// Rules: OUT-16.14
func TestAScreenGetsLogRecordsAsNotes(t *testing.T) {
	stderr, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	if err != nil {
		t.Fatal(err)
	}
	defer stderr.Close()
	env := NewEnv(Program{Stderr: stderr, Getenv: func(string) string { return "" }})
	env.global.human = true
	log := env.Logger(slog.LevelInfo)

	log.Debug("accepted")
	log.With("entry", "ob_1").Info("delivered", "verified", true)
	log.Warn("a sweep failed", "err", "bad\x1b[2J")
	log.Error("a callback panicked")

	got, err := os.ReadFile(stderr.Name())
	if err != nil {
		t.Fatal(err)
	}
	want := `tundish: delivered (entry=ob_1, verified=true)
tundish: warning: a sweep failed (err=bad\u001b[2J)
tundish: error: a callback panicked
`
	if string(got) != want {
		t.Errorf("the notes are %q, want %q", got, want)
	}
}
