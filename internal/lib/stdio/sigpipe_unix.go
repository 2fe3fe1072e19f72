//go:build unix

package stdio

import (
	"os"
	"os/signal"

	"golang.org/x/sys/unix"
)

// WithoutSIGPIPE returns a duplicate of a standard stream. If its reader has gone, a write fails instead of ending
// the process, because Go dies of SIGPIPE only on the descriptors 1 and 2.
//
// An ignored signal would pass to every child (CMD-5.10), and catching it would cost each hook two threads.
func WithoutSIGPIPE(stream *os.File) *os.File {
	duplicate, err := unix.FcntlInt(stream.Fd(), unix.F_DUPFD_CLOEXEC, unix.Stderr+1)
	if err != nil {
		signal.Notify(make(chan os.Signal, 1), unix.SIGPIPE)
		return stream
	}
	return os.NewFile(uintptr(duplicate), stream.Name())
}
