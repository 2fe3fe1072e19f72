//go:build !unix

package atomicfile

import "io/fs"

// CopyOwner does nothing: a new file belongs to the user who made it.
func CopyOwner(fs.FileInfo, fs.FileInfo, func(uid, gid int) error) (group bool) { return true }

func sameOwner(fs.FileInfo, fs.FileInfo) bool { return false }

// RootFor always reports false, because this system has no root.
func RootFor(fs.FileInfo) bool { return false }
