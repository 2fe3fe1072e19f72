//go:build unix

package stdio

import (
	"errors"
	"io"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// registerSocket returns a duplicate of a socket that Go's network poller watches. It returns nil for any other file,
// and if a step fails.
//
// Go watches only a descriptor that is non-blocking when it is wrapped. But that mode is shared with every process that
// has the socket, so it is restored at once, and readSocket asks for it in each call.
func registerSocket(file *os.File) *os.File {
	if info, err := file.Stat(); err != nil || info.Mode()&os.ModeSocket == 0 {
		return nil
	}
	flags, err := unix.FcntlInt(file.Fd(), unix.F_GETFL, 0)
	if err != nil {
		return nil
	}
	fd, err := unix.FcntlInt(file.Fd(), unix.F_DUPFD_CLOEXEC, unix.Stderr+1)
	if err != nil {
		return nil
	}

	_ = unix.SetNonblock(fd, true) // if this fails, so does the deadline below
	socket := os.NewFile(uintptr(fd), file.Name())
	_ = unix.SetNonblock(fd, flags&unix.O_NONBLOCK != 0)

	if err := socket.SetReadDeadline(time.Time{}); err != nil {
		_ = socket.Close()
		return nil
	}
	return socket
}

// readSocket reads from a result of registerSocket. If no input has arrived by until, the error is
// os.ErrDeadlineExceeded.
func readSocket(socket *os.File, p []byte, until time.Time) (n int, err error) {
	if err := socket.SetReadDeadline(until); err != nil {
		return 0, err
	}
	raw, err := socket.SyscallConn()
	if err != nil {
		return 0, err
	}

	waitErr := raw.Read(func(fd uintptr) (isDone bool) {
		n, _, err = unix.Recvfrom(int(fd), p, unix.MSG_DONTWAIT)
		return !errors.Is(err, unix.EAGAIN)
	})
	switch {
	case waitErr != nil:
		return 0, waitErr
	case err != nil:
		return 0, err
	case n == 0:
		return 0, io.EOF
	}
	return n, nil
}
