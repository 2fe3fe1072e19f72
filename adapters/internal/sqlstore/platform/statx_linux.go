package platform

import "golang.org/x/sys/unix"

// IsOnRootMount reports whether a folder is on the very mount of /. Another mount of the same file system does not
// count. It needs Linux 5.8 or later, and reports false on older kernels.
func IsOnRootMount(folder string) bool {
	own, isKnown := mountID(folder)
	root, isRootKnown := mountID("/")
	return isKnown && isRootKnown && own == root
}

func mountID(path string) (id uint64, isKnown bool) {
	var stat unix.Statx_t
	err := unix.Statx(unix.AT_FDCWD, path, 0, unix.STATX_MNT_ID, &stat)
	return stat.Mnt_id, err == nil && stat.Mask&unix.STATX_MNT_ID != 0
}

// Inode returns the inode number of the file at path. Unlike [os.Stat], it does not ask for the file's times. Once
// somebody has read those, Linux stores new ones at the next write, and the next sync has to store them too.
func Inode(path string) (uint64, error) {
	var stat unix.Statx_t
	err := unix.Statx(unix.AT_FDCWD, path, unix.AT_STATX_DONT_SYNC, unix.STATX_INO, &stat)
	return stat.Ino, err
}
