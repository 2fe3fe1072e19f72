//go:build !unix && !windows

package stdio

import (
	"os"
	"time"
)

// WriteUntil writes p. On this system it cannot wait for space, so it may return after
// the deadline, with an error.
func WriteUntil(file *os.File, p []byte, deadline time.Time) (int, error) {
	n, err := file.Write(p)
	if err == nil && !time.Now().Before(deadline) {
		err = os.ErrDeadlineExceeded
	}
	return n, err
}

// WaitOutput returns at once on this system, so the next write may block.
func WaitOutput(*os.File, time.Duration) error { return nil }

// WaitInput cannot poll on this system. It reports input unless the timeout is zero or less, so the
// next read may block.
func WaitInput(_ *os.File, timeout time.Duration) error {
	if timeout <= 0 {
		return os.ErrDeadlineExceeded
	}
	return nil
}
