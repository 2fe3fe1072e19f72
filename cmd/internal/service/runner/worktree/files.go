package worktree

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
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

// knownFile is a file or a folder as the runner has seen it.
type knownFile struct {
	name string
	info fs.FileInfo
}

// stamp is the same after a move, but not after an edit.
type stamp struct{ changedAtNanoseconds, bytes int64 }

func stampOf(info fs.FileInfo) stamp { return stamp{info.ModTime().UnixNano(), info.Size()} }

// knownFiles finds files and folders again after a move. A new file can get the identity of a deleted one, so either its
// stamp or the end of its path must be the same too.
type knownFiles struct {
	all     []knownFile
	byStamp map[stamp][]knownFile
	byBase  map[string][]knownFile
}

// identityOf returns nil for a missing file, which is the same as no other.
func identityOf(fullPath string) fs.FileInfo {
	info, _ := os.Lstat(fullPath)
	os.SameFile(info, info) // Windows looks up the identity at its first use, by the path
	return info
}

func (w *Worktree) identify(names []string) knownFiles {
	return w.alsoIdentify(knownFiles{byStamp: map[stamp][]knownFile{}, byBase: map[string][]knownFile{}}, names...)
}

// alsoIdentify adds files as they are now. As with append, the result replaces the argument.
func (w *Worktree) alsoIdentify(files knownFiles, names ...string) knownFiles {
	for _, name := range names {
		info := identityOf(w.pathOf(name))
		if info == nil {
			continue
		}

		file, base := knownFile{name, info}, path.Base(name)
		files.all = append(files.all, file)
		files.byStamp[stampOf(info)] = append(files.byStamp[stampOf(info)], file)
		files.byBase[base] = append(files.byBase[base], file)
	}
	return files
}

// originOf returns the name that a file or a folder had when it was first seen, or "" if it is not among the known ones.
func (w *Worktree) originOf(name string, known knownFiles) string {
	info := identityOf(w.pathOf(name))
	if info == nil {
		return ""
	}
	return cmp.Or(nameAmong(known.byStamp[stampOf(info)], info), nameAmong(known.byBase[path.Base(name)], info))
}

// nameAmong returns the name of the first of some files that has an identity, or "".
func nameAmong(files []knownFile, identity fs.FileInfo) string {
	for _, file := range files {
		if os.SameFile(identity, file.info) {
			return file.name
		}
	}
	return ""
}

// uneditedOriginOf is like originOf, but it never takes a new file for a deleted one whose identity that has inherited.
func (w *Worktree) uneditedOriginOf(name string, known knownFiles) string {
	return w.originOf(name, knownFiles{byStamp: known.byStamp})
}

// missingAmong returns the known files and folders that have left their places.
func (w *Worktree) missingAmong(files []knownFile) (names []string) {
	for _, file := range files {
		if isMissing(w.pathOf(file.name)) {
			names = append(names, file.name)
		}
	}
	return names
}

func isMissing(fullPath string) bool {
	_, err := os.Lstat(fullPath)
	return err != nil
}
