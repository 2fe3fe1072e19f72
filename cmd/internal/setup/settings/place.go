package settings

import (
	"path/filepath"
	"runtime"
	"slices"
	"strings"
)

// Place says where hosts look for their files.
type Place struct {
	Home    string                   // the user's home folder, absolute
	Folder  string                   // the project's folder, absolute
	Project bool                     // selects the project's files instead of the user's
	Getenv  func(name string) string // for the variables that move a host's folder

	root string // the folder that tests put in place of the root of the file system
}

// systemFolder returns the folder with an administrator's settings for a host, given its path on each
// system.
func (p Place) systemFolder(onLinux, onMac, onWindows string) string {
	switch runtime.GOOS {
	case "darwin":
		return filepath.Join(p.root, onMac)
	case "windows":
		return filepath.Join(p.root, onWindows)
	}
	return filepath.Join(p.root, onLinux)
}

// ForUser returns the place with the user's files selected.
func (p Place) ForUser() Place {
	p.Project = false
	return p
}

// ForProject returns the place with the project's files selected.
func (p Place) ForProject() Place {
	p.Project = true
	return p
}

// folder returns the value of an environment variable if that is an absolute path. Otherwise it
// returns the path belowHome, joined to the home folder.
func (p Place) folder(variable, belowHome string) string {
	if folder := p.Getenv(variable); filepath.IsAbs(folder) {
		return folder
	}
	return filepath.Join(p.Home, belowHome)
}

// location says where a host keeps a file. Its paths have slashes.
type location struct {
	project string // the project's file, below the project's folder; empty if there is none

	// variable is an environment variable that names the folder of the user's file, and name is the
	// file's path below that folder. If the variable is not set, the file is at folder/name below
	// the home folder.
	variable, folder, name string
	inSubfolder            bool // the file is one level below the host's own folder
}

// path returns the path of the file, or "" if there is none in that place.
func (l location) path(p Place) string {
	switch {
	case !p.Project && l.name != "":
		return filepath.Join(p.folder(l.variable, l.folder), l.name)
	case p.Project && l.project != "":
		return filepath.Join(p.Folder, l.project)
	}
	return ""
}

// rootsCover reports whether a folder is within one of a sandbox's roots.
func (p Place) rootsCover(roots []string, folder string) bool {
	return slices.ContainsFunc(roots, func(root string) bool {
		return Within(folder, strings.TrimSuffix(p.expandHome(root), "/**"))
	})
}

// expandHome replaces a leading ~ with the home folder.
func (p Place) expandHome(path string) string {
	if below, ok := strings.CutPrefix(path, "~"); ok {
		return p.Home + below
	}
	return path
}

// Within reports whether path is folder or lies below it. It tries both paths with and without symbolic
// links.
func Within(path, folder string) bool {
	for _, path := range withResolvedPath(path) {
		for _, folder := range withResolvedPath(folder) {
			if below, err := filepath.Rel(folder, path); err == nil && filepath.IsLocal(below) {
				return true
			}
		}
	}
	return false
}

// withResolvedPath returns a path, followed by its form without symbolic links if that differs.
func withResolvedPath(path string) []string {
	if resolved, err := filepath.EvalSymlinks(path); err == nil && resolved != path {
		return []string{path, resolved}
	}
	return []string{path}
}
