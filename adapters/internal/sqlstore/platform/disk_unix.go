//go:build linux || darwin

package platform

import (
	"errors"
	"os"
	"syscall"
)

// LacksRoom reports whether this user cannot write so many bytes in a folder. It reports false if the file system
// has no size, as ramfs and many FUSE file systems do. It does not notice a quota.
func LacksRoom(folder string, bytes uint64) bool {
	var stat syscall.Statfs_t
	if syscall.Statfs(folder, &stat) != nil || stat.Blocks == 0 {
		return false
	}
	if stat.Bavail*blockBytes(&stat) >= bytes {
		return false
	}

	// Root may use reserved blocks, but not all of them, and not in every container.
	mayUseReserve := os.Geteuid() == 0 && stat.Bfree*blockBytes(&stat) >= bytes
	return !mayUseReserve || errors.Is(tryWriting(folder, bytes), syscall.ENOSPC)
}

// tryWriting writes so many bytes to a file without a name.
func tryWriting(folder string, bytes uint64) error {
	file, err := os.CreateTemp(folder, ".tundish-*.part")
	if err != nil {
		return err
	}
	defer file.Close()
	if err := os.Remove(file.Name()); err != nil {
		return err
	}
	_, err = file.Write(make([]byte, bytes))
	return err
}
