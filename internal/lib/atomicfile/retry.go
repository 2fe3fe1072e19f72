package atomicfile

import (
	"errors"
	"io/fs"
	"runtime"
	"syscall"
	"time"
)

// Retry calls do, and on Windows repeats it for up to a second while the file is in use. There, a
// file cannot be replaced or removed while it is being read, nor opened while it is being replaced.
func Retry(do func() error) error {
	err := do()
	for tries := 0; tries < 100 && isInUse(err); tries++ {
		time.Sleep(10 * time.Millisecond) // no event signals that the file is free
		err = do()
	}
	return err
}

// isInUse reports whether err may be how Windows says that another process has the file open.
func isInUse(err error) bool {
	const sharingViolation = syscall.Errno(32)
	return runtime.GOOS == "windows" && (errors.Is(err, sharingViolation) || errors.Is(err, fs.ErrPermission))
}
