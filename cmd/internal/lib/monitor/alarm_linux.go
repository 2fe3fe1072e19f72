package monitor

import (
	"context"
	"os"
	"os/signal"
	"time"

	"golang.org/x/sys/unix"
)

// The events of F_NOTIFY, from linux/fcntl.h.
const (
	dnModify = 0x02
	dnCreate = 0x04
	dnDelete = 0x08
)

// signalAlarm implements alarm with dnotify, which sends SIGIO at the next change in a folder.
// Unlike inotify, it has no small limit for each user, and it costs writers nothing once it has
// rung (decision 25).
type signalAlarm struct {
	signals  chan os.Signal
	folder   *os.File // nil for none
	reliable bool     // the folder's file system reports every write
}

func newAlarm(string) alarm {
	a := &signalAlarm{signals: make(chan os.Signal, 1)}
	signal.Notify(a.signals, unix.SIGIO)
	return a
}

func (a *signalAlarm) set(file string) bool {
	path, _ := lowestExisting(file)
	if !a.hasOpen(path) {
		a.open(path)
	}
	if !a.reliable {
		return false
	}
	select {
	case <-a.signals: // discard a stale signal
	default:
	}
	_, err := unix.FcntlInt(a.folder.Fd(), unix.F_NOTIFY, dnModify|dnCreate|dnDelete)
	return err == nil
}

// hasOpen reports whether the open folder is still the one at path.
func (a *signalAlarm) hasOpen(path string) bool {
	open, _ := a.folder.Stat()
	current, _ := os.Stat(path)
	return os.SameFile(open, current) // which is false after an error
}

// open opens the folder to monitor, and finds out whether its notifications are reliable.
func (a *signalAlarm) open(path string) {
	_ = a.folder.Close()
	a.folder = nil
	a.reliable = false

	folder, err := os.OpenFile(path, os.O_RDONLY|unix.O_DIRECTORY, 0)
	if err != nil {
		return
	}
	a.folder = folder

	// Without an owner, the signal would depend on the thread that has set the alarm.
	if _, err := unix.FcntlInt(folder.Fd(), unix.F_SETOWN, os.Getpid()); err != nil {
		return
	}
	var system unix.Statfs_t
	a.reliable = unix.Fstatfs(int(folder.Fd()), &system) == nil && reportsEveryWrite(uint32(system.Type))
}

// reportsEveryWrite reports whether all writes to a kind of file system pass through this kernel. A
// folder that is shared with a virtual machine or over a network accepts an alarm too, but writes
// from the other side do not ring it.
func reportsEveryWrite(kind uint32) bool {
	const zfs = 0x2fc12fc1
	switch kind {
	case unix.EXT4_SUPER_MAGIC, unix.XFS_SUPER_MAGIC, unix.BTRFS_SUPER_MAGIC, unix.F2FS_SUPER_MAGIC, unix.BCACHEFS_SUPER_MAGIC, zfs,
		unix.TMPFS_MAGIC, unix.OVERLAYFS_SUPER_MAGIC, unix.ECRYPTFS_SUPER_MAGIC:
		return true
	}
	return false
}

func (a *signalAlarm) wait(ctx context.Context, limit time.Duration) bool {
	timer := time.NewTimer(limit)
	defer timer.Stop()
	select {
	case <-a.signals:
		return true
	case <-timer.C:
	case <-ctx.Done():
	}
	return false
}

func (a *signalAlarm) close() error {
	signal.Stop(a.signals) // Go ignores a SIGIO that nobody has asked for
	if a.folder == nil {
		return nil
	}
	return a.folder.Close()
}
