package inboxcmd

import (
	"context"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Rules: PULL-11.6, PULL-11.10
func TestTimeoutFlagTakesDurations(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"1ms": time.Millisecond, "2": 2 * time.Second, "2s": 2 * time.Second, "3m": 3 * time.Minute,
		"9999999999999999ms": inbox.MaxDuration * time.Second, "36500d": inbox.MaxDuration * time.Second,
	} {
		if got, err := cli.DurationFlag("timeout", text); err != nil || got != want {
			t.Errorf("--timeout %q = %v, %v", text, got, err)
		}
	}
	for _, text := range []string{"", "0", "0ms", "ms", "-1ms", "+1ms", "1.5s", "1 ms", "36501d", "5us"} {
		if got, err := cli.DurationFlag("timeout", text); domain.CodeOf(err) != domain.Invalid || !strings.Contains(err.Error(), "--timeout") || !strings.Contains(err.Error(), text) {
			t.Errorf("--timeout %q = %v, %v", text, got, err)
		}
	}
}

// A quarter, and at most 100 ms, is kept for the exit.
// Rules: PULL-11.1
func TestTimeIsReservedForTheExit(t *testing.T) {
	for given, want := range map[time.Duration]time.Duration{
		0: 0, 4: 3, 200 * time.Millisecond: 150 * time.Millisecond, 400 * time.Millisecond: 300 * time.Millisecond,
		time.Second: 900 * time.Millisecond, math.MaxInt64: math.MaxInt64 - 100*time.Millisecond,
	} {
		if got := (timeLimit{length: given}).usable(); got != want {
			t.Errorf("of %v, %v is usable; want %v", given, got, want)
		}
	}
}

// Rules: PULL-11.6, PULL-11.7
func TestSmallerTimeLimitWins(t *testing.T) {
	for _, test := range []struct {
		env, flag string
		want      time.Duration
		by        string
		note      string
	}{
		{"", "", 0, "", ""},
		{"400", "", 400 * time.Millisecond, "GAFF_TIMEOUT_MS=400", ""},
		{"", "2s", 2 * time.Second, "--timeout 2s", ""},
		{"400", "2s", 400 * time.Millisecond, "GAFF_TIMEOUT_MS=400", ""},
		{"400", "399ms", 399 * time.Millisecond, "--timeout 399ms", ""},
		{"soon", "", 300 * time.Millisecond, "GAFF_TIMEOUT_MS=soon", "300 ms"},
		{"0", "2s", 0, "GAFF_TIMEOUT_MS=0", ""},
	} {
		stderr, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
		if err != nil {
			t.Fatal(err)
		}
		env := cli.NewEnv(cli.Program{Stderr: stderr, Getenv: func(string) string { return test.env }})
		got, err := pullTimeLimit(env, test.flag, test.flag != "")
		if err != nil || got.length != test.want || got.source != test.by || got.isSet != (test.by != "") {
			t.Errorf("%q and %q give %+v, %v", test.env, test.flag, got, err)
		}
		note, err := os.ReadFile(stderr.Name())
		if err != nil || !strings.Contains(string(note), test.note) || (test.note == "") != (len(note) == 0) {
			t.Errorf("%q: standard error is %q", test.env, note)
		}
		if err := stderr.Close(); err != nil {
			t.Error(err)
		}
	}
}

// Rules: PULL-11.1
func TestTimeLimitSetsTheDeadlineAndItsCause(t *testing.T) {
	begun := time.Now()
	ctx, cancel := timeLimit{isSet: true, length: time.Hour, source: "--timeout 1h"}.withDeadline(t.Context(), begun)
	defer cancel()
	if at, ok := ctx.Deadline(); !ok || !at.Equal(begun.Add(time.Hour-100*time.Millisecond)) {
		t.Errorf("deadline %v", at)
	}
	late, cancel := timeLimit{isSet: true, source: "GAFF_TIMEOUT_MS=0"}.withDeadline(t.Context(), begun)
	defer cancel()
	if cause := context.Cause(late); cause == nil || !strings.Contains(cause.Error(), "GAFF_TIMEOUT_MS=0") {
		t.Errorf("the cause is %v", cause)
	}
	free, cancel := timeLimit{}.withDeadline(t.Context(), begun)
	defer cancel()
	if _, ok := free.Deadline(); ok {
		t.Error("no limit is a limit")
	}
}
