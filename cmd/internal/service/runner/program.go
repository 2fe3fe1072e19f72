package runner

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/domain/exits"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/capture"
	"github.com/tundish-go/tundish/internal/lib/child"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

const (
	// lastLineCount is how many lines at the end of each output explain a failure.
	lastLineCount = 3
	// excerptBytes limits the part of one output in a note or an error. Two fit into a stored error.
	excerptBytes = 480
)

// These are reasons to stop a program.
var (
	errTimeout   = errors.New("its time was up")
	errCancelled = errors.New("it was cancelled")
)

// programResult is what one run of the program has produced. Its texts show no secret.
type programResult struct {
	exits.Exit
	state     string // such as "exit status 1", or why the program was stopped
	note      string // the end of standard output
	lastLines string // of both outputs
	outage    string // the host's message, if ReportsOutage is set
}

func (p programResult) describe() string { return strings.TrimSuffix(p.state+": "+p.lastLines, ": ") }

// runProgram runs the program until it exits, its time is up or ctx ends (WORK-2). It returns an error only if the
// program cannot be started.
func (r *runner) runProgram(ctx context.Context, d app.Delivery) (result programResult, _ error) {
	ctx, cancel := context.WithTimeoutCause(ctx, r.Timeout, errTimeout)
	defer cancel()
	stdout, stderr := capture.NewTail(), capture.NewTail()
	process, err := child.Start(ctx, child.Options{
		Command: r.Command, Env: environmentOf(d), Stdout: io.MultiWriter(stdout, r.Stdout), Stderr: io.MultiWriter(stderr, r.Stderr),
		KillAfter: killAfter, DrainOutput: time.Second, Guard: r.guard,
	})
	exit := child.Exit{WasStopped: true}
	switch {
	case err == nil:
		process.WriteInput([]byte(inputOf(d) + "\n"))
		exit = process.Wait()
	case ctx.Err() == nil:
		return result, newStartError(r.Command[0], err)
	}
	if stdout.EndsInMidLine() || stderr.EndsInMidLine() {
		_, _ = fmt.Fprintln(r.Stderr) // so that the runner's next note begins a line
	}

	result.Code, result.state = exit.Code, exit.State
	if cause := context.Cause(ctx); exit.WasStopped {
		result.Stop, result.state = stopFor(cause), cause.Error()
	}
	if result.Outcome() == exits.Done {
		result.note = stdout.Censor(humanize.Ending(stdout.Text(), excerptBytes))
	} else {
		result = result.withLastLines(stdout).withLastLines(stderr)
	}
	return result, nil
}

// withLastLines adds what the end of an output says about a failure.
func (p programResult) withLastLines(output *capture.Tail) programResult {
	lines := output.LastLines(lastLineCount)
	if i := slices.IndexFunc(lines, host.ReportsOutage); i >= 0 {
		p.ReportsOutage, p.outage = true, output.Censor(lines[i])
	}
	excerpt := output.Censor(humanize.Ending(strings.Join(lines, "\n"), excerptBytes))
	p.lastLines = strings.TrimSpace(p.lastLines + "\n" + excerpt)
	return p
}

func stopFor(cause error) exits.Stop {
	switch {
	case errors.Is(cause, errTimeout):
		return exits.ByTimeout
	case errors.Is(cause, errCancelled), errors.Is(cause, app.ErrLeaseLost):
		return exits.ByLoss
	}
	return exits.ByShutdown
}

// inputOf returns a payload as the program reads it: a string as its text, and anything else as JSON.
func inputOf(d app.Delivery) string {
	text := string(d.Payload)
	if strings.HasPrefix(text, `"`) {
		_ = json.Unmarshal(d.Payload, &text) // a stored payload is valid
	}
	return text
}

// environmentOf returns the program's environment. It has no agent's name, under which its hooks would pull.
func environmentOf(d app.Delivery) []string {
	env := slices.DeleteFunc(os.Environ(), func(setting string) bool { return strings.HasPrefix(setting, host.NameVariable+"=") })
	return append(env, fmt.Sprint("TUNDISH_ITEM=", d.ID), fmt.Sprint("TUNDISH_ATTEMPT=", d.Attempt))
}

func newStartError(program string, cause error) error {
	if pathError, ok := errors.AsType[*fs.PathError](cause); ok {
		cause = pathError.Err
	}
	err := &domain.Error{Code: domain.Invalid, Text: fmt.Sprintf("the program %q cannot be started", program), Err: cause}
	if errors.Is(cause, syscall.ENOEXEC) || errors.Is(cause, fs.ErrNotExist) {
		err.Remedy = "a script must exist, and begin with a line such as #!/bin/sh"
	}
	return err
}
