package worktree

import (
	"bytes"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/domain/commits"
)

// ignoredContents recognizes the bytes that the small ignored files had when a job began (WORK-8.20). It has only
// their hashes, which stay in memory, and which not even git is given.
type ignoredContents struct {
	byObject  map[string][]string // the names of those files, by the ids that git would give them
	sizes     map[int64]bool      // theirs, so that few changed files need reading
	committed map[string]bool     // the objects of the commit at which the job began, apart from the empty file
}

// readIgnored reads the files at some places, as far as the limits allow. It leaves out those whose bytes are among the
// committed objects, because they are no secret.
func (w *Worktree) readIgnored(places []string, committed map[string]bool) ignoredContents {
	digits := len(w.baseline.Head)
	delete(committed, objectOfBytes(nil, digits))
	contents := ignoredContents{byObject: map[string][]string{}, sizes: map[int64]bool{}, committed: committed}

	usersFiles := w.usersFiles()
	for _, name := range w.filesToCompare(places) {
		content := readSmall(w.pathOf(name), usersFiles)
		if commits.IsTrivial(content) {
			continue
		}

		object := objectOfBytes(content, digits)
		normalized := bytes.ReplaceAll(content, []byte("\r\n"), []byte("\n")) // as git may store it
		isCommitted := committed[object] || len(normalized) < len(content) && committed[objectOfBytes(normalized, digits)]
		if !isCommitted {
			contents.byObject[object] = append(contents.byObject[object], name)
			contents.sizes[int64(len(content))] = true
		}
	}
	return contents
}

// filesToCompare replaces each folder among some places by its files, or leaves it out if it has too many entries.
func (w *Worktree) filesToCompare(places []string) (names []string) {
	for _, place := range places {
		if len(names) >= commits.MaxComparedFiles {
			break
		}
		if folder, isFolder := strings.CutSuffix(place, "/"); isFolder {
			names = append(names, w.filesIfFew(folder)...)
		} else {
			names = append(names, place)
		}
	}
	return names[:min(len(names), commits.MaxComparedFiles)]
}

// filesIfFew returns the files below a folder, apart from packages. It gives up as soon as it has seen too many
// entries, and follows no link.
func (w *Worktree) filesIfFew(top string) (names []string) {
	room := commits.MaxComparedEntries
	for folders := []string{top}; len(folders) > 0; folders = folders[1:] {
		folder := folders[0]
		if commits.HoldsPackages(folder) {
			continue
		}

		entries := firstEntries(w.pathOf(folder), room+1)
		if room -= len(entries); room < 0 {
			return nil
		}
		for _, entry := range entries {
			if name := folder + "/" + entry.Name(); entry.IsDir() {
				folders = append(folders, name)
			} else {
				names = append(names, name)
			}
		}
	}
	slices.Sort(names)
	return names
}

// firstEntries returns up to limit entries of a folder, or none if it cannot be read.
func firstEntries(fullPath string, limit int) []fs.DirEntry {
	folder, err := os.Open(fullPath)
	if err != nil {
		return nil
	}
	defer folder.Close()

	entries, _ := folder.ReadDir(limit) // those before an error are still worth comparing
	return entries
}

// readSmall returns the bytes of a small, ordinary file, or else nil. It follows a link, as cp does. It opens none of
// usersFiles, because closing a file of the database would release the locks that this process holds on it.
func readSmall(fullPath string, usersFiles []fs.FileInfo) []byte {
	info, err := os.Stat(fullPath)
	if err != nil {
		return nil
	}
	isSmall := info.Mode().IsRegular() && info.Size() > 0 && info.Size() <= commits.MaxComparedBytes
	if !isSmall || slices.ContainsFunc(usersFiles, func(other fs.FileInfo) bool { return os.SameFile(info, other) }) {
		return nil
	}

	file, err := os.Open(fullPath)
	if err != nil {
		return nil
	}
	defer file.Close()

	content := make([]byte, info.Size())
	if _, err := io.ReadFull(file, content); err != nil {
		return nil
	}
	return content
}

// originalsOf returns the ignored files whose bytes a changed file has.
func (w *Worktree) originalsOf(change commits.Change) (originals []commits.Original) {
	contents := w.ignored.contents
	if len(contents.byObject) == 0 {
		return nil
	}
	for _, object := range w.objectsOf(change, func(size int64) bool { return contents.sizes[size] }) {
		for _, name := range contents.byObject[object] {
			originals = append(originals, commits.Original{Path: name, HasVanished: isMissing(w.pathOf(name))})
		}
	}
	return originals
}

// hasBytesOf reports whether a changed file has the bytes of one of some objects.
func (w *Worktree) hasBytesOf(change commits.Change, objects map[string]bool) bool {
	if len(objects) == 0 {
		return false
	}
	own := w.objectsOf(change, func(size int64) bool { return size <= commits.LargeFileBytes })
	return slices.ContainsFunc(own, func(object string) bool { return objects[object] })
}

// objectsOf returns the ids of a changed file's bytes: that in the index or the commit, unless the folder's version is
// yet to replace it, and that in the folder, if its size makes it worth reading.
func (w *Worktree) objectsOf(change commits.Change, isWorthReading func(size int64) bool) (objects []string) {
	if change.IsStaged && !change.IsUnstaged {
		objects = append(objects, change.New.Object)
	}

	file := w.pathOf(change.Path)
	if info := identityOf(file); info == nil || !info.Mode().IsRegular() || !isWorthReading(info.Size()) {
		return objects
	}
	if object, err := objectOf(file, len(w.baseline.Head)); err == nil { // git reports a file that cannot be read
		objects = append(objects, object)
	}
	return slices.Compact(objects)
}
