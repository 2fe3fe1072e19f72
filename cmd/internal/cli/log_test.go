package cli

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"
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
	log := env.Logger(slog.LevelInfo, false)

	log.Debug("accepted")
	log.With("entry", "ob_1").Info("delivered", "verified", true)
	log.Warn("a sweep failed", "err", "bad\x1b[2J")
	log.Error("a callback panicked")
	record := slog.NewRecord(time.Date(2026, time.March, 4, 9, 30, 5, 0, time.Local), slog.LevelWarn, "in error", 0)
	if err := env.Logger(slog.LevelInfo, true).Handler().Handle(t.Context(), record); err != nil {
		t.Fatal(err)
	}

	got, err := os.ReadFile(stderr.Name())
	if err != nil {
		t.Fatal(err)
	}
	want := `tundish: delivered (entry=ob_1, verified=true)
tundish: warning: a sweep failed (err=bad\u001b[2J)
tundish: error: a callback panicked
tundish: Mar 4 09:30:05 warning: in error
`
	if string(got) != want {
		t.Errorf("the notes are %q, want %q", got, want)
	}
}
