// Package win hides the differences of Windows that several layers must deal with: paths, file
// modes, error numbers and process groups. On other systems, its functions do the ordinary thing.
package win

import (
	"errors"
	"io/fs"
	"runtime"
	"strconv"
	"strings"
	"syscall"
)

// Is reports whether the program was built for Windows.
const Is = runtime.GOOS == "windows"

// Quote is strconv.Quote for a path. It does not double the separators of Windows.
func Quote(path string) string {
	if Is {
		return strings.ReplaceAll(strconv.Quote(path), `\\`, `\`)
	}
	return strconv.Quote(path)
}

// FileName returns an agent's name in a form that is valid as a file name. On Windows it replaces
// colons, which would name an alternate data stream.
func FileName(name string) string {
	if Is {
		return strings.ReplaceAll(name, ":", "=")
	}
	return name
}

// Shared reports whether a file's mode gives rights to other users. It is always false on Windows,
// where the mode does not show that.
func Shared(mode fs.FileMode) bool { return !Is && mode.Perm()&0o077 != 0 }

// Errno returns the system error number in err, translated to its Unix equivalent, or 0 if there is
// none. On Windows, EBUSY means that another process has the file open.
func Errno(err error) syscall.Errno {
	errno, _ := errors.AsType[syscall.Errno](err)
	if !Is {
		return errno
	}

	switch errno {
	case 5: // ERROR_ACCESS_DENIED
		return syscall.EACCES
	case 19: // ERROR_WRITE_PROTECT
		return syscall.EROFS
	case 32, 33: // ERROR_SHARING_VIOLATION, ERROR_LOCK_VIOLATION
		return syscall.EBUSY
	case 39, 112: // ERROR_HANDLE_DISK_FULL, ERROR_DISK_FULL
		return syscall.ENOSPC
	case 109, 232: // ERROR_BROKEN_PIPE, ERROR_NO_DATA
		return syscall.EPIPE
	case 10048: // WSAEADDRINUSE
		return syscall.EADDRINUSE
	}
	return errno
}
