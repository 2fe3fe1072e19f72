//go:build unix

package child

import (
	"errors"
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/test/short"
)

func TestOutputOfAFailedCommandHasBothStreams(t *testing.T) {
	out, err := Output(exec.Command("sh", "-c", "echo result; echo cause >&2; exit 3"), time.Minute)
	failed, hasRun := errors.AsType[*exec.ExitError](err)
	if !hasRun || failed.ExitCode() != 3 || string(failed.Stderr) != "cause\n" || string(out) != "result\n" {
		t.Errorf("got %q and %#v", out, err)
	}
}

func TestOutputOfAMissingProgramIsAnError(t *testing.T) {
	if _, err := Output(exec.Command("no-such-program"), time.Hour); !errors.Is(err, exec.ErrNotFound) {
		t.Errorf("got %v", err)
	}
}

// Rules: CMD-6.2
func TestOutputDoesNotWaitForAChildThatKeepsThePipes(t *testing.T) {
	cmd := exec.Command("sh", "-c", "exec 3<&0; cat <&3 & echo result") // cat ends with its input
	input, keepOpen, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer closeAll(input, keepOpen)
	cmd.Stdin = input

	if out, err := Output(cmd, time.Second); string(out) != "result\n" || err != nil {
		t.Errorf("got %q and %v", out, err)
	}
}

// This test must not be parallel, because it would suspend the others too.
// Rules: CMD-6.2
func TestSuspensionDoesNotCutOffOutput(t *testing.T) {
	short.Skip(t)
	const script = `(sleep 0.2; kill -STOP $PPID; sleep 4; kill -CONT $PPID; sleep 0.1; echo last) & echo first`
	if out, err := Output(exec.Command("sh", "-c", script), 3*time.Second); string(out) != "first\nlast\n" || err != nil {
		t.Errorf("got %q and %v", out, err)
	}
}
