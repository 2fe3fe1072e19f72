//go:build !linux && !darwin && !windows

package platform

import (
	"io/fs"
	"time"
)

// FileSystem returns "", because this system is not supported.
func FileSystem(string) string { return "" }

// LacksRoom returns false, because this system is not supported.
func LacksRoom(string, uint64) bool { return false }

// ChangedAt returns false, because this system is not supported.
func ChangedAt(fs.FileInfo) (at time.Time, ok bool) { return at, false }
