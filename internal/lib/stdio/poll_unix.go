//go:build unix

package stdio

import (
	"errors"
	"io"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// WriteUntil writes p in chunks that cannot block. Between them it waits for space until
// the deadline (PULL-12).
func WriteUntil(file *os.File, p []byte, deadline time.Time) (int, error) {
	fd := int(file.Fd())
	written := 0
	for written < len(p) {
		if err := waitReady(fd, unix.POLLOUT, time.Until(deadline)); err != nil {
			return written, err
		}
		n, err := unix.Write(fd, p[written:min(written+Chunk, len(p))])
		switch {
		case err == nil && n <= 0:
			return written, io.ErrShortWrite
		case err == nil:
			written += n
		case !errors.Is(err, unix.EINTR) && !errors.Is(err, unix.EAGAIN):
			return written, err
		}
	}
	return written, nil
}

// waitReady waits until a file is ready for the poll events, or is broken, which the next operation
// on it will report. If the time passes first, the error is os.ErrDeadlineExceeded. A time of more
// than a minute is cut to a minute.
func waitReady(fd int, events int16, left time.Duration) error {
	end := time.Now().Add(left)
	for {
		left := min(max(0, time.Until(end)), time.Minute)
		polled := []unix.PollFd{{Fd: int32(fd), Events: events}}
		n, err := unix.Poll(polled, int((left+time.Millisecond-1)/time.Millisecond))
		switch {
		case errors.Is(err, unix.EINTR):
		case err != nil:
			return err
		case n > 0:
			return nil
		default:
			return os.ErrDeadlineExceeded
		}
	}
}

// WaitOutput waits until Chunk bytes can be written without blocking. It fails if the timeout
// passes first, or if the reader has gone.
func WaitOutput(file *os.File, timeout time.Duration) error {
	fd := int(file.Fd())
	if err := waitReady(fd, unix.POLLOUT, timeout); err != nil {
		return err
	}
	polled := []unix.PollFd{{Fd: int32(fd), Events: unix.POLLOUT}}
	// macOS reports that the other end has closed only if POLLOUT is requested. It may return
	// POLLNVAL for a terminal, so that is not an error.
	if _, err := unix.Poll(polled, 0); err == nil && polled[0].Revents&(unix.POLLERR|unix.POLLHUP) != 0 {
		return unix.EPIPE
	}
	return nil
}

// WaitInput waits until a file has input or is at its end. If the timeout passes first, the error
// is os.ErrDeadlineExceeded.
func WaitInput(file *os.File, timeout time.Duration) error {
	return waitReady(int(file.Fd()), unix.POLLIN, timeout)
}
