//go:build unix && !linux

package platform

import "syscall"

// Inode returns the inode number of the file at path.
func Inode(path string) (uint64, error) {
	var stat syscall.Stat_t
	err := syscall.Stat(path, &stat)
	return uint64(stat.Ino), err
}
