//go:build unix

package atomicfile

import "syscall"

// hasOtherLinks reports whether a file has more than one name.
func hasOtherLinks(path string) bool {
	var stat syscall.Stat_t
	return syscall.Stat(path, &stat) == nil && stat.Nlink > 1
}
