//go:build linux && (amd64 || arm64)

package interop_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"time"
)

// process is a process of a round. Steps may stop or kill it at any time.
type process struct {
	cmd            *exec.Cmd
	stdout, stderr lines
	done           chan struct{} // closed when it has ended
	hurt           atomic.Bool   // a step has stopped or killed it
	asked          atomic.Bool   // it was asked to end
	lasting        bool          // it runs until it is asked to end
	troubled       bool          // it began during a trouble
	troubles       int64         // how many troubles had begun by then
}

// command prepares a command of the round's build. It runs as the owner of the
// database and goes by the round's clock.
func (r *round) command(args ...string) *exec.Cmd {
	if r.ahead.Load() != 0 {
		args = append([]string{"--now", strconv.FormatInt(r.now(), 10)}, args...)
	}
	cmd := r.site.command(r.b, args...)
	if r.owner != 0 {
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: r.owner, Gid: r.owner}}
	}
	return cmd
}

// start starts a command; a lasting one runs until it is asked to end.
func (r *round) start(cmd *exec.Cmd, lasting bool) *process {
	r.t.Helper()
	p := &process{cmd: cmd, lasting: lasting, done: make(chan struct{}), troubled: r.trouble.now.Load() > 0, troubles: r.trouble.all.Load()}
	if cmd.Stdout == nil {
		cmd.Stdout = &p.stdout
	}
	cmd.Stderr = &p.stderr
	r.figures.add("processes", 1)
	r.mu.Lock()
	defer r.mu.Unlock()
	if err := cmd.Start(); err != nil {
		r.t.Error(err)
		close(p.done)
		return p
	}
	r.alive[p] = true
	go func() {
		_ = cmd.Wait() // the state has the exit code
		if p.code() == -1 {
			r.figures.add("processes killed", 1)
		}
		r.mu.Lock()
		delete(r.alive, p)
		r.mu.Unlock()
		close(p.done)
	}()
	return p
}

// run runs a command to its end.
func (r *round) run(args ...string) *process {
	r.t.Helper()
	p := r.start(r.command(args...), false)
	<-p.done
	return p
}

// must runs a command that has to succeed, unless a step has caused its failure.
func (r *round) must(args ...string) *process {
	r.t.Helper()
	p := r.run(args...)
	r.blame(p)
	return p
}

// code is the exit code; -1: killed by a signal.
func (p *process) code() int {
	if p.cmd.ProcessState == nil {
		return -1
	}
	return p.cmd.ProcessState.ExitCode()
}

// blame fails the round if p has failed and no step has caused that. Nor is a vacuum to
// blame that found readers at work for five seconds: it says so, and nothing is lost.
func (r *round) blame(p *process) {
	r.t.Helper()
	excused := p.lasting && p.code() == -1 || // by the receiver, or after a minute
		p.hurt.Load() || p.asked.Load() || p.troubled || p.troubles != r.trouble.all.Load() ||
		strings.Contains(p.stderr.String(), "keeps reading")
	if p.code() != 0 && !excused {
		r.t.Errorf("exit %d of %.200q: %s", p.code(), p.cmd.Args[5:], p.stderr.String())
	}
}

// trouble counts what makes processes fail that do nothing wrong, such as a full disk.
type trouble struct{ now, all atomic.Int64 }

// begin begins a trouble, which ends with the function that it returns.
func (t *trouble) begin() (end func()) {
	t.now.Add(1)
	t.all.Add(1)
	return func() { t.now.Add(-1) }
}

// pick picks a living process; nil if there is none.
func (r *round) pick() *process {
	r.mu.Lock()
	defer r.mu.Unlock()
	for p := range r.alive {
		return p
	}
	return nil
}

// signal sends a signal to a process, which may have ended.
func (p *process) signal(s syscall.Signal) {
	if p.cmd.Process != nil {
		_ = p.cmd.Process.Signal(s)
	}
}

// hookTime is what hosts give to a hook.
const hookTime = 400 * time.Millisecond

// hook pulls as an agent's host does: it kills a hook whose time is over and throws
// away what that one has printed. The time in which the hook waited for a processor
// is not counted, so that a busy machine is not taken for a slow hook.
func (r *round) hook(who string) (text string, inTime bool) {
	r.t.Helper()
	cmd := r.command("pull", "--due", "--as", who, "--hook", "text")
	cmd.Env = append(slices.Clip(cmd.Env), "GAFF_TIMEOUT_MS="+strconv.FormatInt(hookTime.Milliseconds(), 10))
	begun := time.Now()
	p := r.start(cmd, false)
	r.figures.add("hooks", 1)
	for left := hookTime; left > 0 && !p.endsWithin(left); {
		left = hookTime + p.starved() - time.Since(begun)
	}
	p.signal(syscall.SIGKILL)
	<-p.done
	if p.code() > 1 {
		r.t.Errorf("a hook exits %d: %s", p.code(), p.stderr.String())
	}
	if p.code() == -1 && !p.hurt.Load() {
		r.figures.add("hooks killed by their host", 1)
		r.t.Logf("a hook of %s is killed by its host", who)
		return "", false
	}
	return p.stdout.String(), p.code() == 0
}

func (p *process) endsWithin(d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-p.done:
		return true
	case <-timer.C:
		return false
	}
}

// starved is how long the threads of a process were ready to run and had no processor.
func (p *process) starved() (sum time.Duration) {
	paths, _ := filepath.Glob("/proc/" + strconv.Itoa(p.cmd.Process.Pid) + "/task/*/schedstat") // it may have ended
	for _, path := range paths {
		text, _ := os.ReadFile(path) // the thread may have ended
		if fields := strings.Fields(string(text)); len(fields) == 3 {
			n, _ := strconv.ParseInt(fields[1], 10, 64) // the kernel writes numbers
			sum += time.Duration(n)
		}
	}
	return sum
}
