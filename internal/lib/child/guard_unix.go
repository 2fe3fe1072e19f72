//go:build unix

package child

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"strconv"
	"sync/atomic"
	"syscall"
	"time"
)

// guardScript reads the ids of process groups, where 0 stands for none. When its input ends, it terminates the
// last group, and kills it after $1 seconds. Like signalGroups, it includes the other groups of that session.
const guardScript = `leader=0
while read -r line; do leader=$line; done
[ "$leader" -gt 1 ] || exit 0
others=$(cat /proc/[0-9]*/stat | sed -n "s/^.*) . [0-9]* \([0-9]*\) $leader .*/\1/p" | sort -u | grep -vx "$leader")
signal() {
  found=false
  for group in $leader $others; do kill -s "$1" -- "-$group" && found=true; done
  $found
}
signal TERM
left=$1
while signal CONT; do
  [ "$left" -gt 0 ] || { signal KILL; exit; }
  sleep 1
  left=$((left - 1))
done`

// Guard ties programs that have no terminal to this process, one at a time. If this process is killed, a
// shell that outlives it ends the program's group. If Ctrl-Z suspends this process, the group is suspended too.
type Guard struct {
	shell   *exec.Cmd
	input   io.WriteCloser
	group   atomic.Int64 // 0 between programs
	signals chan os.Signal
}

// NewGuard starts a guard, which the caller must close. killAfter is the time from SIGTERM to SIGKILL.
func NewGuard(ctx context.Context, killAfter time.Duration) (_ *Guard, err error) {
	g := &Guard{signals: make(chan os.Signal, 4)}
	g.shell = exec.CommandContext(context.WithoutCancel(ctx), "/bin/sh", "-c", guardScript, "tundish-guard", strconv.Itoa(int(killAfter.Seconds())))
	g.shell.SysProcAttr = detachedAttributes()
	if g.input, err = g.shell.StdinPipe(); err != nil {
		return nil, err
	}
	if err := g.shell.Start(); err != nil {
		return nil, fmt.Errorf("the shell that stops the program if tundish is killed cannot be started: %w", err)
	}
	signal.Notify(g.signals, syscall.SIGTSTP, syscall.SIGCONT)
	go g.relaySuspensions()
	return g, nil
}

func (g *Guard) relaySuspensions() {
	for received := range g.signals {
		if received == syscall.SIGCONT {
			g.signalGroup(syscall.SIGCONT)
			continue
		}
		g.signalGroup(syscall.SIGSTOP)
		_ = syscall.Kill(os.Getpid(), syscall.SIGSTOP)
	}
}

func (g *Guard) signalGroup(s syscall.Signal) {
	if group := int(g.group.Load()); group != 0 {
		_ = signalGroups(group, s) // it may just have ended
	}
}

func (g *Guard) setGroup(group int) {
	g.group.Store(int64(group))
	_, _ = fmt.Fprintln(g.input, group) // if somebody has killed the shell, the programs still run
}

// Close ends the guard, and the group of a program that is still running.
func (g *Guard) Close() {
	signal.Stop(g.signals)
	close(g.signals)
	closeAll(g.input)
	_ = g.shell.Wait() // its exit code means nothing
}

// detachedAttributes makes a program the leader of a session, which has no terminal.
func detachedAttributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setsid: true} }
