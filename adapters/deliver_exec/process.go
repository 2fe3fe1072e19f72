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

// limits has the times to wait for a program.
type limits struct {
	grace  time.Duration // from SIGTERM to SIGKILL
	linger time.Duration // for the rest of the output after the program has ended
}

func usual() limits { return limits{grace: 2 * time.Second, linger: time.Second} }

// process is a running program. Only the goroutine that has started it may use it.
type process struct {
	cmd     *exec.Cmd
	limits  limits
	stdin   io.WriteCloser
	stderr  tail
	secrets [][]byte
	readers []io.Closer
	work    sync.WaitGroup // goroutines that write and read the pipes
	cut     bool           // its time was over before it ended
	ungroup func(kill bool)
}

// ending says how a program has ended.
type ending struct {
	code   int    // -1 if a signal has ended it
	cut    bool   // its time was over, so the code has no meaning
	state  string // for people
	stderr string
}

// start runs a program as the leader of a new process group. Its standard output goes
// to stdout, or nowhere if that is nil. If there is no error, the same goroutine must
// call wait.
//
// Linux kills the program when the thread that has started it ends, so the goroutine
// keeps its thread until then.
func start(ctx context.Context, words command, env []string, stdout io.Writer, l limits) (*process, error) {
	secrets, longest := secrets()
	p := &process{limits: l, secrets: secrets, stderr: tail{most: maxQuote + longest}}
	cmd := exec.CommandContext(ctx, words[0], words[1:]...)
	cmd.Env, cmd.SysProcAttr, cmd.WaitDelay = env, attributes(), l.grace
	cmd.Cancel = func() error {
		p.cut = true
		return terminate(cmd.Process)
	}
	p.cmd = cmd
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	p.stdin = stdin
	errW, err := p.pipe(&p.stderr)
	if err != nil {
		return nil, errors.Join(err, stdin.Close())
	}
	cmd.Stderr = errW
	writers := []io.Closer{errW}
	if stdout != nil {
		outW, err := p.pipe(stdout)
		if err != nil {
			release(errW)
			p.drain(0)
			return nil, errors.Join(err, stdin.Close())
		}
		cmd.Stdout, writers = outW, append(writers, outW)
	}
	runtime.LockOSThread()
	err = cmd.Start()
	release(writers...)
	if err != nil {
		runtime.UnlockOSThread()
		p.drain(0)
		return nil, fmt.Errorf("%s cannot be started: %w", words.name(), err)
	}
	p.ungroup = win.Group(cmd.Process.Pid)
	return p, nil
}

// pipe returns a pipe that is copied to w until the last process closes its end, or
// drain is called.
func (p *process) pipe(w io.Writer) (*os.File, error) {
	r, write, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	p.readers = append(p.readers, r)
	p.work.Go(func() {
		_, _ = io.Copy(w, r)
	})
	return write, nil
}

// drain stops reading after linger, or earlier if everything was read. The program's
// children may keep the pipes open.
func (p *process) drain(linger time.Duration) {
	stop := func() { release(p.readers...) }
	if linger <= 0 {
		stop()
	}
	timer := time.AfterFunc(linger, stop)
	p.work.Wait()
	timer.Stop()
	stop()
}

// release closes the ends of pipes. Errors do not matter, because some are already
// closed.
func release(ends ...io.Closer) {
	for _, end := range ends {
		_ = end.Close()
	}
}

// feed writes data to the program's standard input and closes it. The program may end
// without reading everything.
func (p *process) feed(data []byte) {
	p.work.Go(func() {
		_, _ = p.stdin.Write(data)
		release(p.stdin)
	})
}

// wait waits until the program has ended, or kills its group when the time is over.
func (p *process) wait() ending {
	defer runtime.UnlockOSThread()
	err := p.cmd.Wait()
	if p.cut {
		kill(p.cmd.Process) // the rest of the group
	}
	p.ungroup(p.cut)
	if err == nil && p.cmd.Stdout == nil {
		p.drain(0)
	} else {
		p.drain(p.limits.linger)
	}
	state := p.cmd.ProcessState
	return ending{code: state.ExitCode(), cut: p.cut, state: state.String(), stderr: quote(p.stderr.kept, p.secrets)}
}

// abandon kills the group and waits for its leader.
func (p *process) abandon() {
	kill(p.cmd.Process)
	p.ungroup(true)
	p.ungroup = func(bool) {}
	p.wait()
}

// err returns an error for a program that has failed.
func (e ending) err(words command) error {
	state := "ended with " + e.state
	if e.cut {
		state = "was stopped when its time was up"
	}
	if e.stderr == "" {
		return fmt.Errorf("%s %s", words.name(), state)
	}
	return fmt.Errorf("%s %s: %s", words.name(), state, e.stderr)
}
