package git

import "path/filepath"

// MainWorktree returns the folder that all worktrees of a repository share. Outside of a
// repository, it returns the folder itself.
func MainWorktree(worktree string) string {
	own := gitFolder(worktree)
	common := firstLine(filepath.Join(own, "commondir"))
	if common == "" {
		return worktree
	}
	if common = from(own, common); filepath.Base(common) == ".git" {
		return filepath.Dir(common)
	}
	return common // a bare repository
}
