package platform

import (
	"io/fs"
	"time"

	"github.com/tundish-go/tundish/internal/lib/win"
)

// FileSystem returns "smb" for any network drive, and otherwise "".
func FileSystem(folder string) string {
	if win.Remote(folder) {
		return "smb"
	}
	return ""
}

// LacksRoom reports whether this user cannot write so many bytes in a folder.
func LacksRoom(folder string, bytes uint64) bool {
	free, err := win.FreeBytes(folder)
	return err == nil && free < bytes
}

// ChangedAt always returns false. It is not needed on Windows, where an open database cannot be
// replaced.
func ChangedAt(fs.FileInfo) (at time.Time, ok bool) { return at, false }
