//go:build linux || darwin

package platform

import "syscall"

// DiskFull reports whether the disk of a folder is nearly full.
func DiskFull(folder string) bool {
	var stat syscall.Statfs_t
	return syscall.Statfs(folder, &stat) == nil && stat.Bavail < minFreeSpace/uint64(stat.Bsize)
}
