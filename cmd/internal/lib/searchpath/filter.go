// Package searchpath finds programs on the PATH, except in the folders to which a sandboxed agent can write. Hooks
// and the processes that they start run outside the sandbox, so they must run nothing from there (HOOK-9).
//
// [Filter] in filter.go is the rule. [Lookup] in lookup.go applies the filter that a process has chosen.
package searchpath

import (
	"cmp"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// maxLinks is how many symbolic links Linux follows in one path.
const maxLinks = 40

// Filter refuses the programs that can be replaced from within some folders. It remembers what it has seen of the
// file system, so make one for each lookup. It is not safe for concurrent use.
type Filter struct {
	guarded []folder
	seen    map[string]string // the results of folderOnWayTo, by path
}

type folder struct {
	path string
	info os.FileInfo
}

// NewFilter returns a filter for the folders that agents can write to. It leaves out each folder on the way to one
// of the trusted paths, which need not exist: whoever can change those can run any program anyway.
func NewFilter(writable []string, trusted ...string) *Filter {
	var guarded []folder
	for _, path := range slices.Compact(slices.Sorted(slices.Values(writable))) {
		info, err := os.Stat(path)
		if err != nil { // it holds no program either
			continue
		}
		candidate := folder{path, info}
		if !slices.ContainsFunc(trusted, filterOf(candidate).guards) {
			guarded = append(guarded, candidate)
		}
	}
	return filterOf(guarded...)
}

func filterOf(guarded ...folder) *Filter {
	return &Filter{guarded: guarded, seen: map[string]string{}}
}

// RefusedError says that the only copy of a program is one that agents can replace.
type RefusedError struct {
	Path   string // of the program
	Folder string // the guarded folder on the way to it
}

func (e *RefusedError) Error() string {
	return "the program " + e.Path + " is in " + e.Folder + ", where agents can change it"
}

// Find is like [exec.LookPath], but passes over each copy of the program that the filter refuses. If there is no
// other, the error is a [*RefusedError].
func (f *Filter) Find(program string) (string, error) {
	if isBareName(program) {
		for _, entry := range f.entries() {
			path, err := exec.LookPath(strings.TrimRightFunc(entry, isSeparator) + string(filepath.Separator) + program)
			if err == nil && !f.guards(path) {
				return path, nil
			}
		}
	}

	path, err := exec.LookPath(program)
	if errors.Is(err, exec.ErrDot) { // a relative entry of the PATH has it
		if absolute, unknown := filepath.Abs(path); unknown == nil {
			path = absolute
		}
	}
	if folder := f.folderOnWayTo(path, 0); folder != "" {
		return "", &RefusedError{Path: path, Folder: folder}
	}
	if err != nil {
		return "", err
	}
	return path, nil
}

func isBareName(program string) bool { return filepath.Base(program) == program }

// Environ returns an environment whose PATH lacks the entries that are relative or guarded, so that a program does
// not find its own children there.
func (f *Filter) Environ(environment []string) []string {
	if _, isSet := os.LookupEnv("PATH"); !isSet { // programs then search the system's folders
		return environment
	}
	entries := strings.Join(f.entries(), string(filepath.ListSeparator))
	return append(slices.Clip(environment), "PATH="+cmp.Or(entries, os.DevNull)) // an empty PATH is relative
}

// entries returns the entries of the PATH that are neither relative nor guarded.
func (f *Filter) entries() []string {
	return slices.DeleteFunc(filepath.SplitList(os.Getenv("PATH")), func(entry string) bool {
		return !filepath.IsAbs(entry) || f.guards(entry)
	})
}

func (f *Filter) guards(path string) bool { return f.folderOnWayTo(path, 0) != "" }

// folderOnWayTo returns a guarded folder through which the system goes to reach a path, even by a symbolic link, or
// "". links counts the links that have led to the path.
func (f *Filter) folderOnWayTo(path string, links int) (found string) {
	if len(f.guarded) == 0 || links > maxLinks { // nothing can be run through a loop of links
		return ""
	}
	if found, isKnown := f.seen[path]; isKnown {
		return found
	}

	f.seen[path] = "" // ends a loop of links
	parent, _ := filepath.Split(path)
	if above := trimSeparators(parent); above != path {
		found = f.folderOnWayTo(above, links)
	}
	if found == "" {
		found = f.folderAt(path, links)
	}
	f.seen[path] = found
	return found
}

// folderAt is folderOnWayTo for the last step of a path.
func (f *Filter) folderAt(path string, links int) string {
	info, err := os.Lstat(path)
	if err != nil {
		return ""
	}
	if i := slices.IndexFunc(f.guarded, func(g folder) bool { return os.SameFile(info, g.info) }); i >= 0 {
		return f.guarded[i].path
	}
	if info.Mode()&(os.ModeSymlink|os.ModeIrregular) == 0 { // Windows calls a junction irregular
		return ""
	}

	target, err := os.Readlink(path)
	if err != nil {
		return ""
	}
	if !filepath.IsAbs(target) {
		parent, _ := filepath.Split(path)
		target = parent + target // uncleaned, because only the system knows where .. leads
	}
	return f.folderOnWayTo(target, links+1)
}

func isSeparator(r rune) bool { return r == '/' || r == filepath.Separator }

// trimSeparators removes the separators from the end of a folder's path, unless that is a root.
func trimSeparators(path string) string {
	if trimmed := strings.TrimRightFunc(path, isSeparator); trimmed != filepath.VolumeName(path) {
		return trimmed
	}
	return path
}
