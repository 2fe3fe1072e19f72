package reconcile

import (
	"path/filepath"
	"slices"

	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/cmd/internal/session/git"
)

// PathFilter returns the filter for the folders in which a sandboxed command could replace a program: that of the
// database, those of the open sessions, and the start folders with their worktrees, whose sessions may have no
// record. It spares a folder that holds the home folder or sourcesFile, because whoever writes there can already
// edit the hooks or the sources (HOOK-9.2).
func (r *Reconciler) PathFilter(sourcesFile string, startFolders ...string) *searchpath.Filter {
	var writable []string
	databaseFolder := filepath.Dir(r.Database)
	isDatabaseFolder := func(folder string) bool { return git.Resolve(folder) == databaseFolder }
	if !slices.ContainsFunc(CommonFolders(r.Home), isDatabaseFolder) {
		writable = append(writable, databaseFolder)
	}
	for _, s := range r.Living() {
		writable = append(writable, s.Folder)
	}
	for _, folder := range startFolders {
		writable = append(writable, folder, git.Worktree(folder)) // the worktree may be the home folder
	}
	return searchpath.NewFilter(writable, r.Home, sourcesFile)
}

// CommonFolders returns the folders that all programs of a user share, among them Nix and version managers. init
// never opens one to a sandbox, so a database in it gives agents no way to change a program (HOOK-9.2).
func CommonFolders(home string) []string {
	local := filepath.Join(home, ".local")
	return []string{local, filepath.Join(local, "share"), filepath.Join(local, "state")}
}
