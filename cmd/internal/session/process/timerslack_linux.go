package process

import (
	"runtime"
	"time"

	"golang.org/x/sys/unix"
)

// backgroundTimerSlack is how late the timers of a background process may fire.
const backgroundTimerSlack = time.Millisecond

// withTimerSlack calls start, and lets the timers of the processes that it starts be a little late. While a
// Go program does anything, a thread of its runtime wakes every 20 µs. In an idle process, that would be
// most of the wake-ups. A process cannot change this for that thread, which has to inherit it.
func withTimerSlack(start func() error) error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	if own, err := unix.PrctlRetInt(unix.PR_GET_TIMERSLACK, 0, 0, 0, 0); err == nil && time.Duration(own) < backgroundTimerSlack {
		_ = unix.Prctl(unix.PR_SET_TIMERSLACK, uintptr(backgroundTimerSlack), 0, 0, 0) // on failure, they only wake more often
		defer func() { _ = unix.Prctl(unix.PR_SET_TIMERSLACK, uintptr(own), 0, 0, 0) }()
	}
	return start()
}
