package platform

import (
	"context"
	"os"
	"syscall"
	"time"
)

// WriteAlarm waits for writes to a file. It uses inotify, which needs no signal and does not open the
// file. It belongs to one goroutine.
type WriteAlarm struct {
	path   string
	fd     int
	events *os.File // fd in Go's poller; its method Fd would take it out again
}

// CanAwaitWrites reports whether this goroutine may use a WriteAlarm. It may not if its clock is
// simulated, as under testing/synctest: that clock stands still while anybody waits for the kernel.
func CanAwaitWrites() bool {
	var system syscall.Timeval
	return syscall.Gettimeofday(&system) == nil && time.Since(time.Unix(system.Unix())).Abs() < time.Minute
}

// NewWriteAlarm returns an alarm for the file at path, which need not exist. It fails if the user has
// no inotify instance left.
func NewWriteAlarm(path string) (*WriteAlarm, error) {
	fd, err := syscall.InotifyInit1(syscall.IN_CLOEXEC | syscall.IN_NONBLOCK)
	if err != nil {
		return nil, err
	}
	return &WriteAlarm{path: path, fd: fd, events: os.NewFile(uintptr(fd), "inotify")}, nil
}

// Wait returns nil once the file has been written to since the last call. It returns
// [os.ErrDeadlineExceeded] if limit passes or ctx ends first. Each call watches the file that is at the
// path by then.
func (a *WriteAlarm) Wait(ctx context.Context, limit time.Duration) error {
	_, _ = syscall.InotifyAddWatch(a.fd, a.path, syscall.IN_MODIFY) // the next call tries again
	if err := a.events.SetReadDeadline(time.Now().Add(limit)); err != nil {
		return err
	}
	defer context.AfterFunc(ctx, func() { _ = a.events.SetReadDeadline(time.Now()) })()
	var events [1024]byte // the kernel merges equal events until they are read
	_, err := a.events.Read(events[:])
	return err
}

// Close frees the inotify instance.
func (a *WriteAlarm) Close() error { return a.events.Close() }
