package reconcile

import (
	"path/filepath"

	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/cmd/internal/session/git"
)

// PathFilter returns the filter for the folders in which a sandboxed command could replace a program: that of the
// database, those of the open sessions, and the start folders with their worktrees, whose sessions may have no
// record. It spares a folder that holds the home folder or sourcesFile, because whoever writes there can already
// edit the hooks or the sources (HOOK-9.2).
func (r *Reconciler) PathFilter(sourcesFile string, startFolders ...string) *searchpath.Filter {
	writable := []string{filepath.Dir(r.Database)}
	for _, s := range r.Living() {
		writable = append(writable, s.Folder)
	}
	for _, folder := range startFolders {
		writable = append(writable, folder, git.Worktree(folder)) // the worktree may be the home folder
	}
	return searchpath.NewFilter(writable, r.Home, sourcesFile)
}
