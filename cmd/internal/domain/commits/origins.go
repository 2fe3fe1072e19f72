package commits

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"
	"unicode"
)

// Keys and settings are small, and do not lie among thousands of other files. So these limits keep the cost of
// comparing bytes low, however much a project ignores (WORK-8.20).
const (
	MaxComparedBytes   = 64 << 10 // of one file
	MaxComparedEntries = 1000     // the files and folders below one ignored folder
	MaxComparedFiles   = 10_000   // for one job
)

// minDistinctiveCharacters is how many letters and digits a file needs before equal bytes suggest a copy.
const minDistinctiveCharacters = 5

// Clues are what the runner has observed about where a changed file comes from.
type Clues struct {
	Origin          string     // the ignored path to which the identity of the file, or of a folder above it, leads
	IsOriginFolder  bool       // Origin is an ignored folder, so the file itself may be new there
	Originals       []Original // the ignored files that had its bytes when the job began
	Namesake        string     // an ignored file that had its base name, and has vanished
	HasRemovedBytes bool       // it lies in an ignored folder, and has the bytes of a tracked file that the job has removed
}

// Original is an ignored file whose bytes a changed file has.
type Original struct {
	Path        string
	HasVanished bool
}

// Traced returns the change with the conclusions from some clues (WORK-8.7, WORK-8.20). A new file with the bytes of an
// ignored file that has vanished is that file. Any other file with the bytes of an ignored one is a copy.
func (c Change) Traced(clues Clues) Change {
	var vanished, original string
	for _, candidate := range clues.Originals {
		if candidate.Path == c.Path {
			continue
		}
		original = cmp.Or(original, candidate.Path)
		if candidate.HasVanished && c.IsNew() {
			vanished = cmp.Or(vanished, candidate.Path)
		}
	}

	isIgnoredFile := clues.Origin != "" && !clues.IsOriginFolder || len(clues.Originals) > 0
	c.WasTracked = c.IsNew() && clues.HasRemovedBytes && !isIgnoredFile
	c.MovedFrom = cmp.Or(clues.Origin, vanished)
	c.CopyOf = original
	c.NamesakeOf = clues.Namesake
	if c.WasTracked {
		c.MovedFrom = ""
	}
	return c
}

// CommittedObjects returns the objects of the files in a worktree's commit. indexed has those in its index, by their
// paths. What is merely staged does not count, because it may be a secret.
func CommittedObjects(indexed map[string]string, now Status) map[string]bool {
	committed, isChanged := map[string]bool{}, map[string]bool{}
	for _, change := range now.Changes {
		isChanged[change.Path] = true
		if !change.IsNew() {
			committed[change.Old.Object] = true
		}
	}
	for name, object := range indexed {
		if !isChanged[name] {
			committed[object] = true
		}
	}
	return committed
}

// RemovedObjects returns the objects of the files that some changes remove. It keeps only those that were committed
// when the job began, because an agent may have committed a secret and then removed it.
func RemovedObjects(changes []Change, committed map[string]bool) map[string]bool {
	removed := map[string]bool{}
	for _, change := range changes {
		if change.IsDeleted && committed[change.Old.Object] {
			removed[change.Old.Object] = true
		}
	}
	return removed
}

// IsTrivial reports whether a file has so little in it, such as {} or true, that another may equal it by chance.
func IsTrivial(content []byte) bool {
	characters := 0
	for _, b := range content {
		if b > unicode.MaxASCII || unicode.IsLetter(rune(b)) || unicode.IsDigit(rune(b)) {
			characters++
		}
		if characters == minDistinctiveCharacters {
			return false
		}
	}
	return true
}

// HoldsPackages reports whether an ignored folder has one of the usual names for installed or compiled packages. Their
// files are not compared, because they are public, and a project's own may equal them, as a license does. Build output
// is compared, because it can hold keys and settings.
func HoldsPackages(folder string) bool {
	return slices.Contains([]string{"node_modules", "vendor", "venv", ".venv", "__pycache__"}, path.Base(folder))
}

// SelfIgnoringFolders returns the folders that have an ignored .gitignore and no tracked file, as the caches of many
// tools do. Git lists each file in such a folder, and not the folder.
func SelfIgnoringFolders(ignored, tracked []string) map[string]bool {
	folders := map[string]bool{}
	for _, name := range ignored {
		if folder, isBelowTop := strings.CutSuffix(name, "/.gitignore"); isBelowTop {
			folders[folder] = true
		}
	}
	return withoutTrackedFiles(folders, tracked)
}

// withoutTrackedFiles deletes from a set the folders that have a tracked file, and returns it.
func withoutTrackedFiles(folders map[string]bool, tracked []string) map[string]bool {
	for _, name := range tracked {
		for IsWithin(name, folders) {
			delete(folders, Enclosing(name, folders))
		}
	}
	return folders
}

// PlacesToCompare returns the ignored files and folders in the order in which to read them. A folder ends with a slash.
// One that ignores itself, or holds packages and no tracked file, stands for all that it holds, even if git lists that
// file by file.
func PlacesToCompare(ignored, tracked []string) []string {
	wholeFolders := SelfIgnoringFolders(ignored, nil)
	for _, name := range ignored {
		for folder := path.Dir(name); folder != "."; folder = path.Dir(folder) {
			if HoldsPackages(folder) {
				wholeFolders[folder] = true
			}
		}
	}
	wholeFolders = withoutTrackedFiles(wholeFolders, tracked)

	places := map[string]bool{}
	for _, name := range ignored {
		for folder := path.Dir(name); folder != "."; folder = path.Dir(folder) {
			if wholeFolders[folder] {
				name = folder + "/"
			}
		}
		places[name] = true
	}
	return inReadingOrder(places)
}

// inReadingOrder sorts places from the top of the worktree down. Those in crowded folders come last, so that thousands of
// logs cannot use up MaxComparedFiles before a key is read.
func inReadingOrder(places map[string]bool) []string {
	folderOf := func(place string) string { return path.Dir(strings.TrimSuffix(place, "/")) }
	counts := map[string]int{}
	for place := range places {
		counts[folderOf(place)]++
	}

	var first, last []string
	byDepth := func(a, b string) int {
		return cmp.Or(cmp.Compare(strings.Count(a, "/"), strings.Count(b, "/")), cmp.Compare(a, b))
	}
	for _, place := range slices.SortedFunc(maps.Keys(places), byDepth) {
		if folder := folderOf(place); folder != "." && counts[folder] > MaxComparedEntries {
			last = append(last, place)
		} else {
			first = append(first, place)
		}
	}
	return append(first, last...)
}
