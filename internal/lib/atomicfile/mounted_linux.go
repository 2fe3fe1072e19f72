package atomicfile

import "golang.org/x/sys/unix"

// Mounted reports whether path is a mount point, as a single file that is shared with a container is.
// Linux tells that from version 5.8 on.
func Mounted(path string) bool {
	var stat unix.Statx_t
	err := unix.Statx(unix.AT_FDCWD, path, 0, 0, &stat)
	return err == nil && stat.Attributes&unix.STATX_ATTR_MOUNT_ROOT != 0
}
