package platform

import (
	"io/fs"
	"time"

	"github.com/tundish-go/tundish/internal/lib/win"
)

// FileSystem returns smb for any network drive, and else no name.
func FileSystem(folder string) string {
	if win.Remote(folder) {
		return "smb"
	}
	return ""
}

// DiskFull reports whether the disk of a folder is nearly full.
func DiskFull(folder string) bool {
	free, err := win.FreeBytes(folder)
	return err == nil && free < minFreeSpace
}

// ChangedAt returns false. Nobody needs it here, because an open database cannot be replaced.
func ChangedAt(fs.FileInfo) (at time.Time, ok bool) { return at, false }
