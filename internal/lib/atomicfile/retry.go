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
	const sharingViolation = syscall.Errno(32)
	err := do()
	for tries := 0; runtime.GOOS == "windows" && tries < 100 && (errors.Is(err, sharingViolation) || errors.Is(err, fs.ErrPermission)); tries++ {
		time.Sleep(10 * time.Millisecond) // no event signals that the file is free
		err = do()
	}
	return err
}
