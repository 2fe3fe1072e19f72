package child

import (
	"bufio"
	"bytes"
	"context"
	"io"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
)

// startGuarded starts a script under a guard that does not wait before it kills.
func startGuarded(ctx context.Context, t *testing.T, script string, stdout io.Writer, killAfter time.Duration) (*Process, *Guard) {
	t.Helper()
	guard, err := NewGuard(ctx, 0)
	if err != nil {
		t.Fatal(err)
	}
	p, err := Start(ctx, Options{
		Command: []string{"sh", "-c", script}, Stdout: stdout, Stderr: io.Discard, KillAfter: killAfter, DrainOutput: 200 * time.Millisecond, Guard: guard,
	})
	if err != nil {
		t.Fatal(err)
	}
	return p, guard
}

func awaitEmptyGroup(t *testing.T, p *Process) {
	t.Helper()
	for end := time.Now().Add(time.Minute); groupHasMembers(strconv.Itoa(p.PID())); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("the group still runs")
		}
	}
}

// Rules: WORK-6.2, WORK-6.3
func TestGroupThatIgnoresSIGTERMIsKilled(t *testing.T) {
	for _, isOrphaned := range []bool{false, true} {
		ctx, stop := context.WithCancel(t.Context())
		output, stdout := io.Pipe()
		p, guard := startGuarded(ctx, t, `(trap '' TERM; echo ready; sleep 600) & wait`, stdout, time.Millisecond)
		bufio.NewScanner(output).Scan()
		if isOrphaned {
			guard.Close() // its shell cannot tell this from the death of this process
			awaitEmptyGroup(t, p)
		} else {
			defer guard.Close()
		}
		stop()
		p.Wait()
		awaitEmptyGroup(t, p)
	}
}

// Rules: WORK-6.2
func TestGuardedProgramLeavesNothingBehind(t *testing.T) {
	p, guard := startGuarded(t.Context(), t, "sleep 600 &", io.Discard, time.Hour)
	defer guard.Close()
	if exit := p.Wait(); exit.Code != 0 || exit.WasStopped || groupHasMembers(strconv.Itoa(p.PID())) {
		t.Errorf("the program failed, or its child still runs: %+v", exit)
	}
}

// Rules: WORK-6.2, WORK-6.3
func TestCommandInAGroupOfItsOwnEndsWithTheProgram(t *testing.T) {
	for _, ending := range []string{"stopped", "orphaned", "finished"} {
		t.Run(ending, func(t *testing.T) {
			t.Parallel()
			ctx, stop := context.WithCancel(t.Context())
			defer stop()
			output, stdout := io.Pipe()
			const command = `sh -c 'echo $0 $$; exec sleep 100'`
			p, guard := startGuarded(ctx, t, "timeout 100 "+command+" agent & setsid "+command+" daemon & read line", stdout, time.Millisecond)
			pids := map[string]int{}
			for lines := bufio.NewScanner(output); len(pids) < 2 && lines.Scan(); {
				name, pid, _ := strings.Cut(lines.Text(), " ")
				pids[name], _ = strconv.Atoi(pid)
			}
			agent, daemon := Identity(pids["agent"]), Identity(pids["daemon"])

			closeGuard, wait := sync.OnceFunc(guard.Close), sync.OnceValue(p.Wait)
			defer closeGuard()
			defer wait()
			switch ending {
			case "stopped":
				stop()
				wait()
			case "orphaned":
				closeGuard()
			case "finished":
				p.WriteInput(nil)
				wait()
			}
			for end := time.Now().Add(20 * time.Second); IsGroupAlive(agent) && time.Now().Before(end); {
				time.Sleep(10 * time.Millisecond)
			}
			if IsGroupAlive(agent) {
				t.Error("the command under timeout still runs")
			}
			if !IsGroupAlive(daemon) {
				t.Fatal("a daemon in a session of its own was stopped")
			}
			syscall.Kill(pids["daemon"], syscall.SIGKILL)
		})
	}
}

type slowWriter struct{ bytes.Buffer }

func (w *slowWriter) Write(p []byte) (int, error) {
	if w.Len() == 0 {
		time.Sleep(600 * time.Millisecond) // longer than Wait would wait for a silent pipe
	}
	return w.Buffer.Write(p)
}

// Rules: WORK-2.3
func TestSlowReaderGetsAllOutput(t *testing.T) {
	var stdout slowWriter
	p, guard := startGuarded(t.Context(), t, "head -c 50000 /dev/zero", &stdout, time.Hour)
	defer guard.Close()
	if p.Wait(); stdout.Len() != 50000 {
		t.Errorf("got %d bytes", stdout.Len())
	}
}
