package atomicfile

import (
	"errors"
	"io/fs"
	"runtime"
	"syscall"
	"time"
)

// Retry calls do again for up to a second while Windows refuses it. There, a file cannot be
// replaced or removed while somebody reads it, nor be opened while it is replaced.
func Retry(do func() error) error {
	const sharingViolation = syscall.Errno(32)
	err := do()
	for tries := 0; runtime.GOOS == "windows" && tries < 100 && (errors.Is(err, sharingViolation) || errors.Is(err, fs.ErrPermission)); tries++ {
		time.Sleep(10 * time.Millisecond) // no event tells when the file is free
		err = do()
	}
	return err
}
