package reconcile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/session/git"
	"github.com/tundish-go/tundish/cmd/internal/session/process"
)

// Locate records the machine and the mount point of a new session's folder, which FolderDeleted
// needs later.
func Locate(s *rules.Session) {
	s.Machine, _ = os.Hostname() // without it, the session counts as this machine's
	s.Mount = mountPoint(s.Folder)
}

// FolderDeleted reports whether a closed session's folder is known to be deleted. If the session is
// named after another folder, that folder must be deleted too (SES-8).
func (r *Reconciler) FolderDeleted(s *rules.Session) bool {
	return r.observeFolder(s, s.Folder).Deleted() && (s.NameFolder() == s.Folder || r.observeFolder(s, s.NameFolder()).Deleted())
}

func (r *Reconciler) observeFolder(s *rules.Session, folder string) (facts rules.FolderFacts) {
	facts.Missing = filepath.IsAbs(folder) && isMissing(folder)
	if !facts.Missing {
		return facts
	}

	machine, _ := os.Hostname()
	facts.InOtherContainer = s.PIDNamespace != process.PIDNamespace()
	facts.HadOtherHostName = s.Machine != "" && s.Machine != machine

	above := folder
	for isMissing(above) && above != filepath.Dir(above) {
		above = filepath.Dir(above)
	}
	relative, err := filepath.Rel(git.Resolve(r.Home), above)
	facts.InHome = err == nil && filepath.IsLocal(relative)
	facts.HasEntries = hasEntries(above)

	facts.MountThen, facts.MountNow = s.Mount, mountPoint(above)
	facts.MountOfRecords = mountPoint(git.Resolve(r.Records.Folder()))
	return facts
}

// isMissing reports whether nothing exists at a path. A dangling link counts as existing, because
// its target may be on a disk that is not mounted.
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

// mountPoint returns the topmost ancestor of a folder that is on the same file system, or "" if the
// folder does not exist. Unlike a device number, a mount point stays the same after a reboot.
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
