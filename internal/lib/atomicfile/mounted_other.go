//go:build !linux

package atomicfile

// Mounted always reports false. The containers that mount single files run Linux.
func Mounted(string) bool { return false }
