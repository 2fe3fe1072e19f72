package deliverexec

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"sync"
	"time"

	"github.com/tundish-go/tundish/internal/lib/capture"
	"github.com/tundish-go/tundish/internal/lib/win"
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
	cmd          *exec.Cmd
	timeouts     timeouts
	stdin        io.WriteCloser
	stderr       *capture.Stderr
	readers      []io.Closer     // our ends of the output pipes
	copiers      sync.WaitGroup  // goroutines that write and read the pipes
	cancelled    bool            // its context ended before it did
	releaseGroup func(kill bool) // closes its job object on Windows; see win.Group
}

// exitStatus says how a program has ended.
type exitStatus struct {
	code      int    // -1 if a signal has ended it
	cancelled bool   // it was stopped because its context ended, so the code has no meaning
	state     string // such as "exit status 1"
	stderr    string // the end of its standard error, on one line
}

// startProcess starts a program as the leader of a new process group. Its standard output goes to
// stdout, or is discarded if that is nil. After a success, the same goroutine must call wait or
// abandon.
//
// Linux kills the program when the thread that started it ends, so the goroutine stays locked to
// its thread until wait or abandon returns.
func startProcess(ctx context.Context, words command, env []string, stdout io.Writer, limits timeouts) (*process, error) {
	p := &process{timeouts: limits, stderr: capture.NewStderr()}
	cmd := exec.CommandContext(ctx, words[0], words[1:]...)
	cmd.Env = env
	cmd.SysProcAttr = processAttributes()
	cmd.WaitDelay = limits.killAfter
	cmd.Cancel = func() error {
		p.cancelled = true
		return terminate(cmd.Process)
	}
	p.cmd = cmd

	stdin, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	p.stdin = stdin
	errW, err := p.pipeTo(p.stderr)
	if err != nil {
		return nil, errors.Join(err, stdin.Close())
	}
	cmd.Stderr = errW
	writers := []io.Closer{errW}
	if stdout != nil {
		outW, err := p.pipeTo(stdout)
		if err != nil {
			closeAll(errW)
			p.drain(0)
			return nil, errors.Join(err, stdin.Close())
		}
		cmd.Stdout = outW
		writers = append(writers, outW)
	}

	runtime.LockOSThread()
	err = cmd.Start()
	closeAll(writers...)
	if err != nil {
		runtime.UnlockOSThread()
		p.drain(0)
		return nil, fmt.Errorf("%s cannot be started: %w", words.name(), err)
	}
	p.releaseGroup = win.Group(cmd.Process.Pid)
	return p, nil
}

// pipeTo returns the write end of a new pipe, whose content is copied to w until all processes have
// closed that end or drain is called.
func (p *process) pipeTo(w io.Writer) (*os.File, error) {
	r, write, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	p.readers = append(p.readers, r)
	p.copiers.Go(func() {
		_, _ = io.Copy(w, r)
	})
	return write, nil
}

// drain waits until the output has been read, but no longer than linger, because the program's
// children may keep the pipes open. It then closes the pipes.
func (p *process) drain(linger time.Duration) {
	stop := func() { closeAll(p.readers...) }
	if linger <= 0 {
		stop()
	}
	timer := time.AfterFunc(linger, stop)
	p.copiers.Wait()
	timer.Stop()
	stop()
}

// closeAll closes the ends of pipes. It ignores errors, because some are already closed.
func closeAll(ends ...io.Closer) {
	for _, end := range ends {
		_ = end.Close()
	}
}

// writeInput writes data to the program's standard input in the background, and then closes it. It
// is no error if the program exits without reading everything.
func (p *process) writeInput(data []byte) {
	p.copiers.Go(func() {
		_, _ = p.stdin.Write(data)
		closeAll(p.stdin)
	})
}

// wait waits until the program has exited. If it was cancelled, wait also kills the rest of its
// group.
func (p *process) wait() exitStatus {
	defer runtime.UnlockOSThread()
	err := p.cmd.Wait()
	if p.cancelled {
		kill(p.cmd.Process) // the rest of the group
	}
	p.releaseGroup(p.cancelled)
	if err == nil && p.cmd.Stdout == nil { // nobody needs the output of a deliverer that has succeeded
		p.drain(0)
	} else {
		p.drain(p.timeouts.drainOutput)
	}
	state := p.cmd.ProcessState
	return exitStatus{code: state.ExitCode(), cancelled: p.cancelled, state: state.String(), stderr: p.stderr.Quote()}
}

// abandon kills the group and waits for its leader.
func (p *process) abandon() {
	kill(p.cmd.Process)
	p.releaseGroup(true)
	p.releaseGroup = func(bool) {}
	p.wait()
}

// err describes the exit as an error, with the end of the program's standard error.
func (e exitStatus) err(words command) error {
	state := "ended with " + e.state
	if e.cancelled {
		state = "was stopped when its time was up"
	}
	if e.stderr == "" {
		return fmt.Errorf("%s %s", words.name(), state)
	}
	return fmt.Errorf("%s %s: %s", words.name(), state, e.stderr)
}
