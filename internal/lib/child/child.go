// Package child runs a user's program as the leader of a process group, so that it can be stopped together
// with what it has started. The outbox and tundish work share it. Begin at [Start].
//
// [Capture] and [Output] collect the output of any other command.
package child

import (
	"context"
	"io"
	"os/exec"
	"runtime"
	"strconv"
	"time"

	"github.com/tundish-go/tundish/internal/lib/win"
)

// groupPollInterval is the time between two checks of whether a terminated group has ended.
const groupPollInterval = 50 * time.Millisecond

// Options describe a program and how it ends.
type Options struct {
	Command []string // the program and its arguments
	Dir     string   // its working folder; empty means that of this process
	Env     []string
	// If Stdout is nil, standard output is discarded, and Stderr may be incomplete after a success.
	Stdout, Stderr io.Writer

	KillAfter   time.Duration // from SIGTERM to SIGKILL
	DrainOutput time.Duration // how long to wait for more output after the program has exited

	// Without a Guard, the rest of a stopped program's group is killed as soon as the program has exited, and
	// what a program leaves behind of its own accord keeps running, and its later output is discarded.
	//
	// With a Guard, the program has no terminal, and its group never outlasts it. Each member gets SIGTERM
	// and KillAfter to end, so that an agent can stop the commands that it runs in other sessions. On Linux, the
	// other groups of the program's session are treated like its own.
	Guard *Guard
}

// Process is a running program. Only the goroutine that started it may use it.
type Process struct {
	options    Options
	cmd        *exec.Cmd
	stdin      io.WriteCloser
	pipes      pipes
	stoppedAt  time.Time       // when it got SIGTERM because its context had ended; zero if it has not
	releaseJob func(kill bool) // closes its job object on Windows; see win.Group
}

// Exit says how a program has ended.
type Exit struct {
	Code       int    // -1 if a signal has ended it
	WasStopped bool   // its context ended before it did, so the code has no meaning
	State      string // such as "exit status 1"
}

// Start starts a program, which is stopped when ctx ends. After a success, the same goroutine must call
// Wait or Abandon.
//
// Linux kills an unguarded program when the thread that started it ends, so the goroutine stays locked to
// its thread until then.
func Start(ctx context.Context, options Options) (*Process, error) {
	cmd := exec.CommandContext(ctx, options.Command[0], options.Command[1:]...)
	p := &Process{options: options, cmd: cmd}
	cmd.Dir, cmd.Env, cmd.WaitDelay, cmd.SysProcAttr = options.Dir, options.Env, options.KillAfter, processAttributes()
	if options.Guard != nil {
		cmd.SysProcAttr = detachedAttributes()
	}
	cmd.Cancel = func() error {
		p.stoppedAt = time.Now()
		return terminate(cmd.Process)
	}

	runtime.LockOSThread()
	if err := p.start(); err != nil {
		runtime.UnlockOSThread()
		p.pipes.close()
		return nil, err
	}
	p.releaseJob = win.Group(p.PID())
	if options.Guard != nil {
		options.Guard.setGroup(p.PID())
	}
	return p, nil
}

func (p *Process) start() (err error) {
	defer func() { closeAll(p.pipes.writeEnds...) }()
	if p.cmd.Stderr, err = p.pipes.to(p.options.Stderr); err != nil {
		return err
	}
	if p.options.Stdout != nil {
		if p.cmd.Stdout, err = p.pipes.to(p.options.Stdout); err != nil {
			return err
		}
	}
	if p.stdin, err = p.cmd.StdinPipe(); err != nil {
		return err
	}
	return p.cmd.Start()
}

// PID returns the id of the process, which is also that of its group.
func (p *Process) PID() int { return p.cmd.Process.Pid }

// WriteInput writes data to the program's standard input in the background, and then closes it. It
// is not an error if the program exits without reading everything.
func (p *Process) WriteInput(data []byte) {
	p.pipes.copiers.Go(func() {
		_, _ = p.stdin.Write(data)
		closeAll(p.stdin)
	})
}

// Wait waits until the program has exited and its output is copied. [Options.Guard] says what becomes of the
// rest of its group.
func (p *Process) Wait() Exit {
	defer runtime.UnlockOSThread()
	err := p.cmd.Wait()
	wasStopped, guard := !p.stoppedAt.IsZero(), p.options.Guard
	switch {
	case guard != nil:
		p.endGroup()
		guard.setGroup(0)
	case wasStopped:
		kill(p.cmd.Process)
	}
	p.releaseJob(wasStopped || guard != nil)

	if err != nil || p.options.Stdout != nil {
		p.pipes.drain(p.options.DrainOutput)
	}
	if mayLeaveProcesses := guard == nil && !wasStopped; mayLeaveProcesses {
		p.pipes.handOver()
	}
	p.pipes.close()
	return Exit{Code: p.cmd.ProcessState.ExitCode(), WasStopped: wasStopped, State: p.cmd.ProcessState.String()}
}

// endGroup ends what is left of the group after its leader has exited.
func (p *Process) endGroup() {
	terminatedAt := p.stoppedAt
	if terminatedAt.IsZero() {
		p.pipes.drain(p.options.DrainOutput) // a filter such as tee may still hold the last lines
		if isEmpty := terminate(p.cmd.Process) != nil; isEmpty {
			return
		}
		terminatedAt = time.Now()
	}
	hasSurvivors := func() bool { return groupHasMembers(strconv.Itoa(p.PID())) || len(otherGroups(p.PID())) > 0 }
	for hasSurvivors() && time.Since(terminatedAt) < p.options.KillAfter {
		time.Sleep(groupPollInterval)
	}
	kill(p.cmd.Process)
}

// Abandon kills the group and waits for its leader.
func (p *Process) Abandon() {
	kill(p.cmd.Process)
	p.releaseJob(true)
	p.releaseJob = func(bool) {}
	p.Wait()
}
