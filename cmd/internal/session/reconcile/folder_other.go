//go:build !unix

package reconcile

import "io/fs"

// sameFileSystem is true, as each disk of Windows has a root of its own.
func sameFileSystem(_, _ fs.FileInfo) bool { return true }
