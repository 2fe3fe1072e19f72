// Package win has what several layers need on Windows. On other systems, each function does the
// plain thing.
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

// FileName returns the name of an agent for a file. On Windows, a colon would begin a stream.
func FileName(name string) string {
	if Is {
		return strings.ReplaceAll(name, ":", "=")
	}
	return name
}

// Shared reports whether a file's mode gives rights to other users. On Windows it tells nothing.
func Shared(mode fs.FileMode) bool { return !Is && mode.Perm()&0o077 != 0 }

// Errno returns the system's number of an error, as Unix would report it, or 0. EBUSY says that
// another process has the file open.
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
