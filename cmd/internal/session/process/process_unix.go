//go:build unix

package process

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
)

// End asks a process to end.
func End(process int) {
	if process > 1 {
		_ = syscall.Kill(process, syscall.SIGTERM)
	}
}

// Runs reports whether a process is running. A process that has ended does not count,
// even if its parent has not read its exit code yet.
func Runs(process int) bool { return Exists(process) && !zombie(process) }

// Exists is like Runs, but also counts a zombie.
func Exists(id int) bool {
	err := syscall.Kill(id, 0)
	return id > 0 && (err == nil || errors.Is(err, syscall.EPERM))
}

// Spawn starts a command that outlives this process, its group and its terminal. The command is
// started by a shell that exits at once, so this process need not reap the command.
func Spawn(ctx context.Context, lookup searchpath.Lookup, command []string, folder string, log *os.File) error {
	cmd := exec.CommandContext(ctx, "/bin/sh", append([]string{"-c", `"$0" "$@" &`}, command...)...)
	cmd.Dir, cmd.SysProcAttr = folder, &syscall.SysProcAttr{Setsid: true}
	cmd.Env = lookup.BackgroundEnviron(cmd.Environ())
	if log != nil {
		cmd.Stderr = log
	}
	return withTimerSlack(cmd.Run)
}

// UntilEnd returns ctx unchanged. On Unix, End sends a signal, which needs no preparation.
func UntilEnd(ctx context.Context) (until context.Context, stop func()) { return ctx, func() {} }

// LastInput returns when a terminal last had input, or the zero time.
func LastInput(terminal string) time.Time {
	var info unix.Stat_t
	if unix.Stat(terminal, &info) != nil {
		return time.Time{}
	}
	return time.Unix(info.Atim.Unix())
}

// RunInGroup runs a command that was made by [exec.CommandContext]. If the context ends first, the
// command is killed together with all of its descendants. onStart, which may be nil, gets the id of its process.
func RunInGroup(cmd *exec.Cmd, onStart func(id int)) error {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	if err := cmd.Start(); err != nil {
		return err
	}
	if onStart != nil {
		onStart(cmd.Process.Pid)
	}
	return cmd.Wait()
}

// KillGroup kills a command of RunInGroup whose caller has died, together with its descendants.
func KillGroup(id int) {
	if id > 1 {
		_ = syscall.Kill(-id, syscall.SIGKILL) // it may have ended meanwhile
	}
}
