package process

import (
	"context"
	"os"
	"os/exec"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sys/windows"

	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// endEvent returns the name of the Windows event that asks a process to end, as SIGTERM does on
// Unix.
func endEvent(process int) *uint16 {
	return windows.StringToUTF16Ptr(`Local\tundish-end-` + strconv.Itoa(process))
}

// End asks a process to end. A process that has not called UntilEnd is killed.
func End(process int) {
	if event, err := windows.OpenEvent(windows.EVENT_MODIFY_STATE, false, endEvent(process)); err == nil {
		_ = windows.SetEvent(event)
		_ = windows.CloseHandle(event)
	} else if p, err := os.FindProcess(process); err == nil {
		_ = p.Kill()
		_ = p.Release()
	}
}

// UntilEnd returns a context that ends when End is called for this process. Call it only once.
// The event stays open after stop, so that End does not kill a process that is about to exit.
func UntilEnd(ctx context.Context) (until context.Context, stop func()) {
	event, err := windows.CreateEvent(nil, 1, 0, endEvent(os.Getpid()))
	if err != nil {
		return ctx, func() {}
	}
	until, cancel := context.WithCancel(ctx)
	var waiting sync.WaitGroup
	waiting.Go(func() {
		_, _ = windows.WaitForSingleObject(event, windows.INFINITE)
		cancel()
	})
	return until, func() {
		_ = windows.SetEvent(event)
		waiting.Wait()
	}
}

// Spawn starts a command that outlives this process and its console. The command also leaves this
// process's job object, if the job allows that. It gets a hidden console, because without a console
// each git process that it starts would open a window.
func Spawn(ctx context.Context, lookup searchpath.Lookup, command []string, folder string, log *os.File) (err error) {
	for _, leave := range []uint32{windows.CREATE_BREAKAWAY_FROM_JOB, 0} {
		cmd := exec.CommandContext(context.WithoutCancel(ctx), command[0], command[1:]...)
		cmd.Dir, cmd.SysProcAttr = folder, &syscall.SysProcAttr{CreationFlags: windows.CREATE_NO_WINDOW | windows.CREATE_NEW_PROCESS_GROUP | leave}
		cmd.Env = lookup.BackgroundEnviron(cmd.Environ())
		if log != nil {
			cmd.Stderr = log
		}
		if err = cmd.Start(); err == nil {
			return cmd.Process.Release()
		}
	}
	return err
}

// LastInput returns the zero time, because a console does not report its last input.
func LastInput(string) time.Time { return time.Time{} }

// RunInGroup runs a command that was made by [exec.CommandContext]. If the context ends first, the
// command is killed together with all of its descendants. onStart, which may be nil, gets the id of its process.
func RunInGroup(cmd *exec.Cmd, onStart func(id int)) error {
	var cancelled atomic.Bool
	cmd.Cancel = func() error {
		cancelled.Store(true)
		return cmd.Process.Kill()
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	release := win.Group(cmd.Process.Pid)
	if onStart != nil {
		onStart(cmd.Process.Pid)
	}
	err := cmd.Wait()
	release(cancelled.Load())
	return err
}

// KillGroup does nothing, because a command of RunInGroup dies with its caller here.
func KillGroup(int) {}
