//go:build !linux && !darwin && !windows

package platform

import (
	"io/fs"
	"time"
)

// FileSystem returns "", because this system is not supported.
func FileSystem(string) string { return "" }

// DiskFull returns false, because this system is not supported.
func DiskFull(string) bool { return false }

// ChangedAt returns false, because this system is not supported.
func ChangedAt(fs.FileInfo) (at time.Time, ok bool) { return at, false }
