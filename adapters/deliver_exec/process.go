package deliverexec

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/tundish-go/tundish/internal/lib/capture"
	"github.com/tundish-go/tundish/internal/lib/child"
)

// timeouts says how long to wait for a program that is ending.
type timeouts struct {
	killAfter   time.Duration // from SIGTERM to SIGKILL
	drainOutput time.Duration // for the rest of the output after the program has exited
}

func defaultTimeouts() timeouts {
	return timeouts{killAfter: 2 * time.Second, drainOutput: time.Second}
}

// process is a running program. Only the goroutine that started it may use it.
type process struct {
	*child.Process
	stderr *capture.Tail
}

// exitStatus says how a program has ended.
type exitStatus struct {
	child.Exit
	stderr string // the end of its standard error, on one line
}

// startProcess starts a program. Its standard output goes to stdout, or is discarded if that is nil. After a
// success, the same goroutine must call wait or Abandon.
func startProcess(ctx context.Context, program command, env []string, stdout io.Writer, limits timeouts) (process, error) {
	stderr := capture.NewTail()
	started, err := child.Start(ctx, child.Options{
		Command: program.words, Dir: program.folder.Dir(), Env: env, Stdout: stdout, Stderr: stderr,
		KillAfter: limits.killAfter, DrainOutput: limits.drainOutput,
	})
	if err != nil {
		return process{}, fmt.Errorf("%s cannot be started: %w", program.name(), err)
	}
	return process{started, stderr}, nil
}

// wait waits until the program has exited.
func (p process) wait() exitStatus {
	exit := p.Wait()
	return exitStatus{exit, p.stderr.Quote()}
}

// err describes the exit as an error, with the end of the program's standard error.
func (e exitStatus) err(program command) error {
	state := "ended with " + e.State
	if e.WasStopped {
		state = "was stopped when its time was up"
	}
	if e.stderr == "" {
		return fmt.Errorf("%s %s", program.name(), state)
	}
	return fmt.Errorf("%s %s: %s", program.name(), state, e.stderr)
}
