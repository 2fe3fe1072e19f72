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

	"github.com/tundish-go/tundish/internal/lib/win"
)

// timeouts has the times to wait for a program.
type timeouts struct {
	killAfter   time.Duration // from SIGTERM to SIGKILL
	drainOutput time.Duration // for the rest of the output after the program has ended
}

func defaultTimeouts() timeouts {
	return timeouts{killAfter: 2 * time.Second, drainOutput: time.Second}
}

// process is a running program. Only the goroutine that has started it may use it.
type process struct {
	cmd          *exec.Cmd
	timeouts     timeouts
	stdin        io.WriteCloser
	stderr       tailBuffer
	secrets      [][]byte
	readers      []io.Closer
	copiers      sync.WaitGroup // goroutines that write and read the pipes
	cancelled    bool           // its time was over before it ended
	releaseGroup func(kill bool)
}

// exitStatus says how a program has ended.
type exitStatus struct {
	code      int    // -1 if a signal has ended it
	cancelled bool   // its time was over, so the code has no meaning
	state     string // for people
	stderr    string
}

// startProcess runs a program as the leader of a new process group. Its standard output goes
// to stdout, or nowhere if that is nil. If there is no error, the same goroutine must
// call wait.
//
// Linux kills the program when the thread that has started it ends, so the goroutine
// keeps its thread until then.
func startProcess(ctx context.Context, words command, env []string, stdout io.Writer, l timeouts) (*process, error) {
	secrets, longest := secretValues()
	p := &process{timeouts: l, secrets: secrets, stderr: tailBuffer{limit: maxQuote + longest}}
	cmd := exec.CommandContext(ctx, words[0], words[1:]...)
	cmd.Env, cmd.SysProcAttr, cmd.WaitDelay = env, processAttributes(), l.killAfter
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
	errW, err := p.pipeTo(&p.stderr)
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
		cmd.Stdout, writers = outW, append(writers, outW)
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

// pipeTo returns a pipe that is copied to w until the last process closes its end, or
// drain is called.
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

// drain stops reading after linger, or earlier if everything was read. The program's
// children may keep the pipes open.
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

// closeAll closes the ends of pipes. Errors do not matter, because some are already
// closed.
func closeAll(ends ...io.Closer) {
	for _, end := range ends {
		_ = end.Close()
	}
}

// writeInput writes data to the program's standard input and closes it. The program may end
// without reading everything.
func (p *process) writeInput(data []byte) {
	p.copiers.Go(func() {
		_, _ = p.stdin.Write(data)
		closeAll(p.stdin)
	})
}

// wait waits until the program has ended, or kills its group when the time is over.
func (p *process) wait() exitStatus {
	defer runtime.UnlockOSThread()
	err := p.cmd.Wait()
	if p.cancelled {
		kill(p.cmd.Process) // the rest of the group
	}
	p.releaseGroup(p.cancelled)
	if err == nil && p.cmd.Stdout == nil {
		p.drain(0)
	} else {
		p.drain(p.timeouts.drainOutput)
	}
	state := p.cmd.ProcessState
	return exitStatus{code: state.ExitCode(), cancelled: p.cancelled, state: state.String(), stderr: quoteStderr(p.stderr.kept, p.secrets)}
}

// abandon kills the group and waits for its leader.
func (p *process) abandon() {
	kill(p.cmd.Process)
	p.releaseGroup(true)
	p.releaseGroup = func(bool) {}
	p.wait()
}

// err returns an error for a program that has failed.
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
