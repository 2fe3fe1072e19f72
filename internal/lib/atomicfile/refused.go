package atomicfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// Refused returns the system's reason if this process may not create files beside path, or
// the folders for them. It tries, because the modes of files do not show what a sandbox
// forbids. Other failures, such as a full disk, are no refusal.
func Refused(path string) error {
	folder := filepath.Dir(path)
	probe, err := os.CreateTemp(folder, filepath.Base(path)+".*.part")
	switch {
	case err == nil:
		_ = probe.Close()
		_ = os.Remove(probe.Name())
	case errors.Is(err, fs.ErrNotExist) && folder != path:
		return Refused(folder)
	case errors.Is(err, fs.ErrPermission), errors.Is(err, syscall.EROFS):
		return errors.Unwrap(err)
	}
	return nil
}
