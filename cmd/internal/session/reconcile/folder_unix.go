//go:build unix

package reconcile

import (
	"io/fs"
	"syscall"
)

func sameFileSystem(a, b fs.FileInfo) bool {
	first, ok := a.Sys().(*syscall.Stat_t)
	second, known := b.Sys().(*syscall.Stat_t)
	return ok && known && first.Dev == second.Dev
}
