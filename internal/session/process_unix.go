//go:build linux || darwin

package session

import (
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// lock locks a file until this process closes it or ends. Ok is false if another process
// has the lock.
func lock(file *os.File) (ok bool, err error) {
	whole := syscall.Flock_t{Type: syscall.F_WRLCK, Whence: io.SeekStart}
	err = syscall.FcntlFlock(file.Fd(), syscall.F_SETLK, &whole)
	if errors.Is(err, syscall.EAGAIN) || errors.Is(err, syscall.EACCES) {
		return false, nil
	}
	return err == nil, err
}

// holder returns the process that has the lock of a file. It returns 0 for none, and -1
// if the process is in another container.
func holder(file *os.File) int {
	whole := syscall.Flock_t{Type: syscall.F_RDLCK, Whence: io.SeekStart}
	if err := syscall.FcntlFlock(file.Fd(), syscall.F_GETLK, &whole); err != nil || whole.Type == syscall.F_UNLCK {
		return 0
	}
	if whole.Pid == 0 {
		return -1
	}
	return int(whole.Pid)
}

// share locks a file together with others, until it is closed.
func share(file *os.File) { _ = syscall.Flock(int(file.Fd()), syscall.LOCK_SH) }

// shared reports whether a process has locked a file with share.
func shared(file *os.File) bool {
	return syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) != nil
}

// end asks a process to end.
func end(process int) {
	if process > 1 {
		_ = syscall.Kill(process, syscall.SIGTERM)
	}
}

// Runs reports whether a process is running. A process that has ended does not count,
// even if its parent has not read its exit code yet.
func Runs(process int) bool { return processExists(process) && !zombie(process) }

func processExists(id int) bool {
	err := syscall.Kill(id, 0)
	return id > 0 && (err == nil || errors.Is(err, syscall.EPERM))
}

// Detach starts this program with other arguments. The new process continues if this one,
// its group or its terminal ends.
func Detach(ctx context.Context, args []string) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	cmd := exec.CommandContext(context.WithoutCancel(ctx), self, args...)
	cmd.SysProcAttr = detached()
	return cmd.Start()
}

func detached() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setsid: true} }

// exclude locks a file until it is closed, and reports false if another has the lock. A file
// system without locks must do without.
func exclude(file *os.File) bool {
	return !errors.Is(syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB), syscall.EWOULDBLOCK)
}

func writable(folder string) bool { return unix.Access(folder, unix.W_OK) == nil }

// lastRead returns when a terminal last had input, or the zero time.
func lastRead(terminal string) time.Time {
	var info unix.Stat_t
	if unix.Stat(terminal, &info) != nil {
		return time.Time{}
	}
	return time.Unix(info.Atim.Unix())
}
