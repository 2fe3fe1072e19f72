package cli

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"
)

func TestAWarningOfTheInboxBecomesOneNoteWithItsAttributes(t *testing.T) {
	stderr, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	if err != nil {
		t.Fatal(err)
	}
	defer stderr.Close()
	log := slog.New(inboxLog{NewEnv(Program{Stderr: stderr, Getenv: func(string) string { return "" }})})

	log.Warn("tundish: the queue is full")
	log.Warn("tundish: the pull ran out of time", "subscriptions", []string{"builds", "reviews"})

	got, err := os.ReadFile(stderr.Name())
	if err != nil {
		t.Fatal(err)
	}
	want := "tundish: the queue is full\ntundish: the pull ran out of time (subscriptions=[builds reviews])\n"
	if string(got) != want {
		t.Errorf("the notes are %q, want %q", got, want)
	}
}
