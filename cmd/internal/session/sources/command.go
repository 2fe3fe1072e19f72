package sources

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/cmd/internal/session/process"
	"github.com/tundish-go/tundish/internal/lib/capture"
	"github.com/tundish-go/tundish/internal/lib/child"
)

// The limits of a command (SRC-5.2).
const (
	commandTime    = time.Minute
	maxOutputBytes = 16 << 20
)

// runCommand runs the source's command in the home folder, with empty input and without a shell. Its errors name
// no argument, because those may be secret.
func (r *Runner) runCommand(ctx context.Context) ([]byte, error) {
	filter := r.tracker.sessions.PathFilter(r.file.Path, r.tracker.sessions.Lookup.StartFolders()...)
	program, err := findProgram(filter, r.Source.Command[0])
	if err != nil {
		return nil, err
	}
	name := filepath.Base(r.Source.Command[0])
	ctx, cancel := context.WithTimeoutCause(ctx, commandTime, fmt.Errorf("%s was stopped after a minute", name))
	defer cancel()
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)

	stdout := &limitedBuffer{onOverflow: func() { stop(fmt.Errorf("%s was stopped after it had printed 16 MiB", name)) }}
	stderr := capture.NewTail()
	cmd := exec.CommandContext(ctx, program, r.Source.Command[1:]...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = r.tracker.sessions.Home, stdout, io.MultiWriter(stderr, r.stderrCopy)
	cmd.Env = filter.Environ(cmd.Environ())
	err = child.Capture(cmd, time.Second, func() error { return process.RunInGroup(cmd, r.noteCommand) })
	r.noteCommand(0)
	switch {
	case ctx.Err() != nil:
		return nil, context.Cause(ctx)
	case cmd.ProcessState == nil:
		return nil, fmt.Errorf("%s cannot be started: %w", name, err)
	case !cmd.ProcessState.Success():
		return nil, errors.New(strings.TrimSuffix(fmt.Sprintf("%s ended with %s: %s", name, cmd.ProcessState, stderr.LastLine()), ": "))
	}
	return stdout.kept, nil // also if it has left a child behind, such as a shared connection of ssh
}

// findProgram returns the path of the program that a command's first word names. Unlike a hook, a source refuses
// even a whole path if agents can change what is there (SRC-5.3).
func findProgram(filter *searchpath.Filter, word string) (string, error) {
	path, err := filter.Find(word)
	if err == nil {
		return path, nil
	}

	failure, isMissing := errors.AsType[*exec.Error](err)
	if !isMissing {
		return "", fmt.Errorf("%w; use a copy outside that folder", err)
	}
	if first, _, hasSpace := strings.Cut(word, " "); hasSpace {
		return "", fmt.Errorf("there is no program %q; put commas between the words of the command", first+" …")
	}
	return "", fmt.Errorf("the program %s cannot be run: %w; install it, or write its whole path", word, failure.Err)
}

// limitedBuffer is a writer that keeps up to maxOutputBytes.
type limitedBuffer struct {
	kept       []byte
	onOverflow func()
}

func (b *limitedBuffer) Write(p []byte) (int, error) {
	if len(b.kept)+len(p) > maxOutputBytes {
		b.onOverflow()
		return 0, io.ErrShortWrite
	}
	b.kept = append(b.kept, p...)
	return len(p), nil
}

// noteCommand writes into the source's lock file which process runs its command. The id 0 stands for none.
func (r *Runner) noteCommand(id int) {
	if r.lock == nil {
		return
	}
	_ = r.lock.Truncate(0) // on failure, a command may outlive a killed run
	if id != 0 {
		_, _ = r.lock.WriteAt(fmt.Appendln(nil, id, process.StartTime(id)), 0) // likewise
	}
}

// killOrphan kills the command that a killed run has left behind, with its children.
func killOrphan(lock *os.File) {
	var id int
	var startTime string
	if _, err := fmt.Fscanln(lock, &id, &startTime); err == nil && process.StartTime(id) == startTime {
		process.KillGroup(id)
	}
}
