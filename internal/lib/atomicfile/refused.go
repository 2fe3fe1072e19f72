package atomicfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"github.com/tundish-go/tundish/internal/lib/syspath"
)

// Refused returns the system's error if this process may not create a file in the folder of path.
// If that folder is missing, it tests the nearest existing parent instead. It tests by creating a
// file, because file modes do not show what a sandbox forbids. For other failures, such as a full
// disk, it returns nil.
func Refused(path string) error {
	folder := syspath.Dir(path)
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
