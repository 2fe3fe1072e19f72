//go:build linux || darwin || freebsd || netbsd || openbsd || dragonfly

package platform

import (
	"fmt"
	"io"
	"os"
	"runtime"
	"syscall"

	"github.com/tundish-go/tundish/domain"
)

// RefuseOpening keeps other processes from opening the database until allow is called or this
// process exits. Processes that already have it open can continue. RefuseOpening uses a file lock,
// and returns an error with code Busy if that lock is taken. On the BSDs, this process's own
// connections may hold the lock, so a failed attempt there calls closeOwn to close them. The next
// attempt can then succeed.
func RefuseOpening(path string, closeOwn func()) (allow func(), err error) {
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	lock := syscall.Flock_t{Type: syscall.F_WRLCK, Whence: io.SeekStart, Start: pendingByte, Len: 1}
	if err := syscall.FcntlFlock(file.Fd(), syscall.F_SETLK, &lock); err != nil {
		_ = file.Close()
		if runtime.GOOS != "linux" && runtime.GOOS != "darwin" { // on the BSDs, the Go driver locks the whole file
			closeOwn()
		}
		return nil, &domain.Error{Code: domain.Busy, Text: fmt.Sprintf("cannot lock the database %q", path), Err: err}
	}
	return func() { _ = file.Close() }, nil
}
