package worktree

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/tundish-go/tundish/cmd/internal/domain/commits"
)

func (w *Worktree) pathOf(name string) string { return filepath.Join(w.top, filepath.FromSlash(name)) }

// digestsOf gives the empty digest to a file that is absent or cannot be read.
func (w *Worktree) digestsOf(names []string) map[string]string {
	digests := map[string]string{}
	for _, name := range names {
		digests[name] = ""
		if content, err := os.ReadFile(w.pathOf(name)); err == nil {
			digests[name] = fmt.Sprintf("%x", sha256.Sum256(content))
		}
	}
	return digests
}

// filesByTime finds files and folders again after a move. It is indexed by the time of their last change, in nanoseconds,
// because a new file can get the identity of a deleted one.
type filesByTime map[int64][]fs.FileInfo

func (w *Worktree) identify(names []string) filesByTime {
	files := filesByTime{}
	for _, name := range names {
		if file, err := os.Lstat(w.pathOf(name)); err == nil {
			changedAt := file.ModTime().UnixNano()
			files[changedAt] = append(files[changedAt], file)
		}
	}
	return files
}

// MissingIgnored returns the ignored files and folders that have left their places since the job began.
func (w *Worktree) MissingIgnored() (names []string) {
	for _, name := range w.ignoredNames {
		if _, err := os.Lstat(w.pathOf(name)); err != nil {
			names = append(names, name)
		}
	}
	return names
}

func isAmong(file fs.FileInfo, others []fs.FileInfo) bool {
	return slices.ContainsFunc(others, func(other fs.FileInfo) bool { return os.SameFile(file, other) })
}

// markSpared sets IsUsers and WasIgnored. It also compares the user's files themselves, because an output has no name, and
// a file system may ignore the case of one.
func (w *Worktree) markSpared(changes []commits.Change) {
	names, files := map[string]bool{}, slices.Clone(w.Outputs)
	for _, userPath := range w.UserPaths {
		if name, err := filepath.Rel(w.top, userPath); err == nil {
			names[filepath.ToSlash(name)] = true
		}
		if file, err := os.Lstat(userPath); err == nil {
			files = append(files, file)
		}
	}

	wasIgnored := map[string]bool{".": false}
	for i, change := range changes {
		file, err := os.Lstat(w.pathOf(change.Path))
		changes[i].IsUsers = commits.IsWithin(change.Path, names) || err == nil && isAmong(file, files)
		changes[i].WasIgnored = w.wasIgnored(change.Path, wasIgnored)
	}
}

// wasIgnored reports whether a file, or a folder above it, was ignored under any name when the job began. known has the
// earlier answers.
func (w *Worktree) wasIgnored(name string, known map[string]bool) bool {
	if _, isKnown := known[name]; !isKnown {
		file, err := os.Lstat(w.pathOf(name))
		isSame := err == nil && isAmong(file, w.ignored[file.ModTime().UnixNano()])
		known[name] = isSame || w.wasIgnored(path.Dir(name), known)
	}
	return known[name]
}
