package git

import (
	"io/fs"
	"os"
	"path/filepath"
)

// MainWorktree returns the main worktree of the repository that a worktree belongs to. Outside of a
// repository, it returns the folder itself.
func MainWorktree(worktree string) string {
	own := gitFolder(worktree)
	common := firstLine(filepath.Join(own, "commondir"))
	if common == "" {
		return worktree
	}
	common = absoluteFrom(own, common)
	if filepath.Base(common) == ".git" {
		return filepath.Dir(common)
	}
	return common // a bare repository
}

// CheckedOut returns the branches that the worktrees of a repository have checked out.
func (r Repository) CheckedOut() []string {
	branches := []string{branchOf(string(r))}
	linked, _ := fs.ReadDir(os.DirFS(r.path("worktrees")), ".") // without the folder there are none
	for _, worktree := range linked[:min(len(linked), maxLinked)] {
		branches = append(branches, branchOf(r.path("worktrees", worktree.Name())))
	}
	return branches
}

// maxLinked bounds the worktrees that are read, since a sandbox can create any number of them.
const maxLinked = 500
