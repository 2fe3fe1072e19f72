package atomicfile

import "golang.org/x/sys/unix"

// Mounted reports whether path is a mount point, such as a single file that is mounted into a
// container. It needs Linux 5.8 or later, and reports false on older kernels.
func Mounted(path string) bool {
	var stat unix.Statx_t
	err := unix.Statx(unix.AT_FDCWD, path, 0, 0, &stat)
	return err == nil && stat.Attributes&unix.STATX_ATTR_MOUNT_ROOT != 0
}
