package cli

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/outbox"
)

// Every code has its exit code, also when it is wrapped.
// Rules: CMD-4.2, CMD-4.3, CMD-4.6
func TestEachErrorCodeHasItsExitCode(t *testing.T) {
	want := map[domain.Code]int{domain.Invalid: 2, domain.NotFound: 2, domain.Claimed: 3}
	for code := domain.Internal; code <= domain.IO; code++ {
		exit, special := want[code]
		if !special {
			exit = 1
		}
		err := &domain.Error{Code: code, Text: "text"}
		for _, err := range []error{err, fmt.Errorf("wrapped: %w", err), silentError{err}} {
			if got := exitCode(err); got != exit {
				t.Errorf("code %d exits %d, want %d", code, got, exit)
			}
		}
	}
	if got := exitCode(nil); got != 0 {
		t.Errorf("no error exits %d", got)
	}
	if got := exitCode(errors.New("plain")); got != 1 {
		t.Errorf("an error without a code exits %d", got)
	}
}

// OUT-16: the exit codes of what only the outbox has.
// Rules: OUT-16.1
func TestOutboxErrorsHaveTheirExitCodes(t *testing.T) {
	if got := exitCode(&domain.Error{Err: outbox.ErrCapped}); got != 4 {
		t.Errorf("a full lane exits %d", got)
	}
	if got := exitCode(silentError{exitedError(3)}); got != 3 {
		t.Errorf("a worker's 3 exits %d", got)
	}
}

// The codes 2, 3 and 4 are 1 in a hook, however little of the call can be
// understood.
// Rules: HOOK-2.1
func TestHookExitsOnlyWithZeroOrOne(t *testing.T) {
	for words, want := range map[string]bool{
		"pull --due --as a --hook codex": true, "pull --hook=codex": true, "pul --hook": true, "--bogus pull --hook x": true,
		"": false, "pull --due --as a": false, "pull hook": false, "pull --hooks x": false,
	} {
		if got := isHookCall(strings.Fields(words)); got != want {
			t.Errorf("%q is a hook: %v", words, got)
		}
	}
	for code, want := range map[int]int{0: 0, 1: 1, 2: 1, 3: 1, 4: 1} {
		newEnv().limitHookExitCode(&code)
		if code != want {
			t.Errorf("the code is %d, want %d", code, want)
		}
	}
}

// A command whose output cannot be written exits 1 and says so. Only one that changes
// nothing says nothing when its reader has left.
// Rules: CMD-4.7
func TestFailedOutputIsReported(t *testing.T) {
	prints := func(env *Env) *cobra.Command {
		return &cobra.Command{Use: "prints", RunE: func(*cobra.Command, []string) error {
			env.Print("a line\n")
			return nil
		}}
	}
	reads := func(env *Env) *cobra.Command { return ReadOnly(prints(env)) }
	for _, test := range []struct {
		make func(*Env) *cobra.Command
		told bool
	}{{prints, true}, {reads, false}} {
		read, stdout, err := os.Pipe()
		if err != nil {
			t.Fatal(err)
		}
		read.Close()
		stderr, err := os.Create(t.TempDir() + "/stderr")
		if err != nil {
			t.Fatal(err)
		}
		code := Program{
			Args: []string{"prints"}, Commands: []Group{{Title: "All", Commands: []Command{{Name: "prints", New: test.make}}}},
			Stdout: stdout, Stderr: stderr, Getenv: func(string) string { return "" },
		}.Run()
		told, err := os.ReadFile(stderr.Name())
		if err != nil || code != 1 || strings.Contains(string(told), "the output could not be written") != test.told {
			t.Errorf("exit code %d, told %q, %v", code, told, err)
		}
		stdout.Close()
		stderr.Close()
	}
}
