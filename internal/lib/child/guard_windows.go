package child

import (
	"context"
	"syscall"
	"time"
)

// Guard ties programs to this process. Here it has nothing to do, because a job object does that.
type Guard struct{}

// NewGuard returns a guard, which the caller must close.
func NewGuard(context.Context, time.Duration) (*Guard, error) { return &Guard{}, nil }

func (*Guard) setGroup(int) {}

// Close ends the guard.
func (*Guard) Close() {}

// detachedAttributes keeps the console's Ctrl-C from a program.
func detachedAttributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{CreationFlags: syscall.CREATE_NEW_PROCESS_GROUP}
}
