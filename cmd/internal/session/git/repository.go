package git

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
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

// CheckReadable returns an error if this process cannot read the repository of a worktree, or if
// there is none. On macOS, the folders that a process may read depend on the app that has started it.
func CheckReadable(worktree string) error {
	file, err := os.OpenFile(filepath.Join(commonFolder(worktree), "HEAD"), os.O_RDONLY|openWithoutWaiting, 0)
	if errors.Is(err, syscall.ENOTDIR) { // .git is a file that cannot be read
		file, err = os.OpenFile(filepath.Join(worktree, ".git"), os.O_RDONLY|openWithoutWaiting, 0)
	}
	if err != nil {
		return err
	}
	return file.Close()
}
