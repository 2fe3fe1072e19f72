package settings

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// When init creates a host's folder, it puts a marker file into it, so that --remove knows that it
// may delete the folder. A folder that the user made must stay even if it is empty, because an
// environment variable or a mount may refer to it.
const (
	markerName = ".made-by-tundish"
	markerText = "tundish init created this folder. tundish init --remove deletes it if nothing else is in it.\n"
)

// Folders is the state of a host's folders before its files are changed. [Folders.Tidy] needs it afterward.
type Folders struct {
	place      Place
	hostFolder string // the host's folder for the user's settings
	wasMissing bool   // hostFolder did not exist before the changes
}

// Folders records the state of the host's folders. Call it before the changes are applied.
func (s Settings) Folders(p Place) Folders {
	_, err := os.Lstat(s.userFolder(p))
	return Folders{place: p, hostFolder: s.userFolder(p), wasMissing: errors.Is(err, fs.ErrNotExist)}
}

// Tidy removes the folders that the applied changes have emptied. If the changes have created the
// host's folder, it puts the marker file there (SETUP-5.6). disconnected is true for --remove,
// which also deletes a marked folder that holds nothing else. Tidy ignores errors, because a folder
// that stays does no harm.
func (f Folders) Tidy(applied []*Change, disconnected bool) {
	for _, c := range applied {
		switch {
		case !c.Removes:
		case isBelow(c.Path, f.hostFolder):
			removeEmptyFolders(filepath.Dir(c.Path), f.hostFolder)
		case f.place.Project:
			removeEmptyFolders(filepath.Dir(c.Path), f.place.Folder)
		}
	}

	marker := filepath.Join(f.hostFolder, markerName)
	if f.wasMissing {
		_ = os.WriteFile(marker, []byte(markerText), 0o600) // fails if no change has made the folder
		return
	}
	entries, _ := os.ReadDir(f.hostFolder)
	userMayBeConnected := f.place.Project && len(entries) > 1
	if !disconnected || userMayBeConnected {
		return
	}
	if os.Remove(marker) == nil && os.Remove(f.hostFolder) == nil {
		removeEmptyFolders(filepath.Dir(f.hostFolder), f.place.Home)
	}
}

// removeEmptyFolders removes a folder and then its parents, as long as they are empty and below limit. It
// stops at a symbolic link.
func removeEmptyFolders(folder, limit string) {
	for ; isBelow(folder, limit); folder = filepath.Dir(folder) {
		if info, err := os.Lstat(folder); err != nil || !info.IsDir() {
			return
		}
		if os.Remove(folder) != nil {
			return
		}
	}
}

// isBelow reports whether path lies below folder. Unlike Within, it follows no links, and is false for the
// folder itself.
func isBelow(path, folder string) bool {
	below, err := filepath.Rel(folder, path)
	return err == nil && below != "." && filepath.IsLocal(below)
}
