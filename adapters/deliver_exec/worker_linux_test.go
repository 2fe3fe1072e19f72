package deliverexec

import (
	"context"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"sync"
	"syscall"
	"testing"
	"unsafe"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/internal/lib/child"
)

// worker starts a process that delivers to a program, and waits for the program.
func worker(t *testing.T, b board, role ...string) (*exec.Cmd, caller) {
	t.Helper()
	cmd := exec.Command(os.Args[0], append(append([]string{"child", "worker"}, role...), b.address())...)
	cmd.Stderr = os.Stderr
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { cmd.Process.Kill(); cmd.Wait() })
	return cmd, b.next()
}

// leader is the entry whose send is the group of a process.
func leader(t *testing.T, pid int) outbox.Entry {
	t.Helper()
	group, err := syscall.Getpgid(pid)
	if err != nil {
		t.Fatal(err)
	}
	e := sample()
	e.PeerID = child.Identity(group)
	return e
}

// OUT-15, OUT-17: the program dies with the worker.
// Rules: OUT-15.5
func TestTheProgramDiesWithTheWorker(t *testing.T) {
	b := newBoard(t)
	cmd, program := worker(t, b, "stubborn")
	entry := leader(t, program.pid)
	d := self(t, "hang", b.address())
	if !d.Running(entry) {
		t.Error("another worker does not see that the program runs")
	}
	cmd.Process.Kill()
	program.last()
	eventually(t, "end of the program", func() bool { return !d.Running(entry) })
}

// OUT-15, OUT-17: what a program has started outlives the worker, and is seen for
// as long as it lives.
// Rules: OUT-15.5
func TestWhatOutlivesTheWorkerIsSeen(t *testing.T) {
	b := newBoard(t)
	cmd, heir := worker(t, b, "parent", "hang")
	entry := leader(t, heir.pid)
	d := self(t, "hang", b.address())
	pid, _, _ := strings.Cut(entry.PeerID, "-")
	cmd.Process.Kill()
	cmd.Wait()
	eventually(t, "end of the program", func() bool {
		stat, err := os.ReadFile("/proc/" + pid + "/stat")
		return err != nil || strings.Contains(string(stat), ") Z ")
	})
	if !d.Running(entry) {
		t.Error("what outlived the worker is not seen")
	}
	heir.exit(0)
	heir.last()
	eventually(t, "end of what it started", func() bool { return !d.Running(entry) })
}

// The program does not die with a mere thread of the worker.
// Rules: OUT-15.5
func TestProgramOutlivesAThreadOfTheWorker(t *testing.T) {
	b := newBoard(t)
	d := self(t, "hang", b.address())
	var program caller
	send := mine(sample())
	send.Note = func(context.Context, string) error {
		program = b.next()
		var work sync.WaitGroup
		for range 100 { // a goroutine that ends with its thread locked takes it along
			work.Go(func() { runtime.LockOSThread() })
		}
		work.Wait()
		return nil
	}
	send.Held = func(context.Context) error {
		program.exit(0)
		return nil
	}
	if err := d.Deliver(t.Context(), send); err != nil {
		t.Error(err)
	}
}

// A process id alone is not enough: the start time and the boot must match, and the
// process must not have ended.
// Rules: OUT-15.5
func TestRunningNeedsTheSameProcess(t *testing.T) {
	d := self(t, "hang", "127.0.0.1:1")
	own := child.Identity(os.Getpid())
	parts := strings.Split(own, "-")
	if len(parts) != 3 {
		t.Fatalf("identity %q", own)
	}
	for id, want := range map[string]bool{
		own:                                  true,
		parts[0] + "-1-" + parts[2]:          false,
		parts[0] + "-" + parts[1] + "-other": false,
		"":                                   false, "x": false, "-1": false, "0-0-": false, "-": false,
	} {
		if got := d.Running(outbox.Entry{Deliverer: Kind, PeerID: id}); got != want {
			t.Errorf("Running(%q) = %t", id, got)
		}
	}
	if d.Running(outbox.Entry{Deliverer: "http", PeerID: own}) {
		t.Error("a send of another kind is a process")
	}
}

// A program that has ended does not count as running, also if nobody has waited for it.
// Rules: OUT-15.5
func TestZombieDoesNotCountAsRunning(t *testing.T) {
	cmd := exec.Command("cat")
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	in, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	entry := outbox.Entry{Deliverer: Kind, PeerID: child.Identity(cmd.Process.Pid)}
	d := self(t, "hang", "127.0.0.1:1")
	if !d.Running(entry) {
		t.Error("it does not run")
	}
	in.Close()
	const pid, exited, stay = 1, 4, 0x01000000 // P_PID, WEXITED, WNOWAIT
	var info [128]byte
	_, _, errno := syscall.Syscall6(syscall.SYS_WAITID, pid, uintptr(cmd.Process.Pid),
		uintptr(unsafe.Pointer(&info[0])), exited|stay, 0, 0)
	if errno != 0 {
		t.Fatal(errno)
	}
	if d.Running(entry) {
		t.Error("a dead process runs")
	}
	if err := cmd.Wait(); err != nil {
		t.Error(err)
	}
}
