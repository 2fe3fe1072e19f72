package reconcile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	rules "github.com/tundish-go/tundish/internal/domain/session"
	"github.com/tundish-go/tundish/internal/session/git"
	"github.com/tundish-go/tundish/internal/session/process"
)

// Locate records on which machine and disk the folder of a new session is. FolderDeleted needs that.
func Locate(s *rules.Session) {
	s.Machine, _ = os.Hostname() // without it, the session counts as this machine's
	s.Mount = mountPoint(s.Folder)
}

// FolderDeleted reports whether the folder of a closed session is known to be deleted, and also the
// one that gave it its name (SES-8).
func (r *Reconciler) FolderDeleted(s *rules.Session) bool {
	return r.observeFolder(s, s.Folder).Deleted() && (s.NameFolder() == s.Folder || r.observeFolder(s, s.NameFolder()).Deleted())
}

func (r *Reconciler) observeFolder(s *rules.Session, folder string) (facts rules.FolderFacts) {
	if facts.Missing = filepath.IsAbs(folder) && isMissing(folder); !facts.Missing {
		return facts
	}
	machine, _ := os.Hostname()
	facts.Foreign = s.PIDNamespace != process.PIDNamespace() || s.Machine != "" && s.Machine != machine

	above := folder
	for isMissing(above) && above != filepath.Dir(above) {
		above = filepath.Dir(above)
	}
	facts.MountThen, facts.MountNow = s.Mount, mountPoint(above)
	if s.Mount == "" {
		relative, err := filepath.Rel(git.Resolve(r.Home), above)
		facts.InHome, facts.HasEntries = err == nil && filepath.IsLocal(relative), hasEntries(above)
	}
	return facts
}

// isMissing is false for a link to nowhere, whose target may be on a disk that is not mounted.
func isMissing(path string) bool {
	_, err := os.Lstat(path)
	return errors.Is(err, fs.ErrNotExist)
}

func hasEntries(folder string) bool {
	file, err := os.Open(folder)
	if err != nil {
		return false
	}
	defer file.Close()
	names, _ := file.Readdirnames(1) // an empty folder gives an error
	return len(names) > 0
}

// mountPoint returns the topmost folder of a path that is on the same file system as its end, or ""
// if that does not exist. Unlike the number of a device, it stays the same after a restart.
func mountPoint(folder string) string {
	own, err := os.Stat(folder)
	if err != nil {
		return ""
	}
	for parent := filepath.Dir(folder); parent != folder; folder, parent = parent, filepath.Dir(parent) {
		if info, err := os.Stat(parent); err != nil || !sameFileSystem(own, info) {
			break
		}
	}
	return folder
}
