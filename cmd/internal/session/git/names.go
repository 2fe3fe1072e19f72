package git

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// isBranch reports whether git would accept a name for a branch. Names come from commands and from
// files that a sandbox may have written, and go into paths, records and arguments of git.
func isBranch(name string) bool {
	badPart := func(part string) bool {
		return part == "" || part[0] == '.' || strings.HasSuffix(part, ".lock")
	}
	switch {
	case name == "HEAD", name == "@", len(name) > domain.MaxLabelBytes, strings.HasPrefix(name, "-"), strings.HasSuffix(name, "."):
		return false
	case strings.ContainsAny(name, " ~^:?*[\\"), strings.Contains(name, ".."), strings.Contains(name, "@{"), hasControl(name):
		return false
	}
	return !slices.ContainsFunc(strings.Split(name, "/"), badPart)
}

func hasControl(text string) bool {
	return strings.ContainsFunc(text, func(r rune) bool { return r < ' ' || r == 0x7f })
}

// isCommit reports whether a text is the full name of an object, with SHA-1 or SHA-256.
func isCommit(text string) bool {
	return (len(text) == 40 || len(text) == 64) && strings.Trim(text, "0123456789abcdef") == ""
}

// BranchesIn returns the words of a command that may name a branch on a server, as fix does in
// HEAD:refs/heads/fix.
func BranchesIn(words []string) (branches []string) {
	for _, word := range words {
		if _, branch := splitRefspec(word); isBranch(branch) && !slices.Contains(branches, branch) {
			branches = append(branches, branch)
		}
	}
	return branches
}

// splitRefspec returns the local reference and the branch on the server of a word such as HEAD:fix.
func splitRefspec(word string) (source, branch string) {
	source, branch, both := strings.Cut(strings.TrimPrefix(word, "+"), ":")
	if !both {
		branch = source
	}
	return strings.TrimPrefix(source, heads), strings.TrimPrefix(branch, heads)
}

// maxNamed limits both the worktrees that one command can name, and the folders against which its
// relative paths are resolved.
const maxNamed = 8

// WorktreesIn returns the worktrees that contain the folders named by the words of a command. A
// relative path is resolved against each of starts, and against the folders that earlier words have
// named.
func WorktreesIn(words []string, home string, starts ...string) (worktrees []string) {
	starts = slices.Compact(slices.DeleteFunc(slices.Clone(starts), func(start string) bool { return !filepath.IsAbs(start) }))
	for _, word := range words {
		for _, start := range starts {
			folder := absoluteFrom(start, expand(word, home))
			if len(worktrees) == maxNamed || slices.Contains(starts, folder) || !isFolder(folder) {
				continue
			}
			if len(starts) < maxNamed {
				starts = append(starts, folder)
			}
			if worktree := Worktree(folder); isWorktree(worktree) && !slices.Contains(worktrees, worktree) {
				worktrees = append(worktrees, worktree)
			}
		}
	}
	return worktrees
}

// expand returns the path that a shell would make of a word, such as one that begins with ~.
func expand(word, home string) string {
	for _, prefix := range []string{"~", "$HOME", "${HOME}"} {
		if rest, ok := strings.CutPrefix(word, prefix); ok {
			word = home + rest
		}
	}
	beginsWithDrive := len(word) > 2 && word[0] == '/' && word[2] == '/'
	if win.Is && beginsWithDrive { // Git Bash has /c/src for C:/src
		return word[1:2] + ":" + word[2:]
	}
	return word
}

// isFolder reports whether a path is a local folder. It never touches a Windows share such as
// //server/folder, because that would send the user's credentials to the server.
func isFolder(path string) bool {
	if len(filepath.VolumeName(path)) > len("C:") {
		return false
	}
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}
