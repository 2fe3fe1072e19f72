// Package syspath reads paths as the system does, so that they mean to tundish what they mean to ls (CFG-3.5).
//
// Package filepath removes "link/.." from the text of a path, whereas the system follows the link, and then leaves the
// folder that it has reached. A shell's name for the working folder may end in such a link too. Use this package for
// any path that a user or a symbolic link supplies.
//
// A path keeps the spelling that filepath gives it unless that leads elsewhere, because databases store paths as the
// names of configurations and inboxes. A path without ".." costs no further system call.
package syspath

import (
	"os"
	"path/filepath"
	"strings"
)

const (
	parent    = ".."
	separator = string(filepath.Separator)
)

func isSeparator(r rune) bool { return r == '/' || r == filepath.Separator }

// Clean is [filepath.Clean], except that its result always leads where path does. The path need not exist.
func Clean(path string) string {
	folder, name := filepath.Split(strings.TrimRightFunc(path, isSeparator))
	switch {
	case name == "" || !strings.Contains(path, parent):
		return filepath.Clean(path)
	case name == parent:
		return parentOf(Clean(folder))
	}
	return filepath.Join(Clean(folder), name)
}

// parentOf returns the folder that ".." leads to from a clean path.
func parentOf(folder string) string {
	byName := filepath.Join(folder, parent)
	if isSameFile(folder+separator+parent, byName) {
		return byName
	}
	target, err := filepath.EvalSymlinks(folder)
	if err != nil {
		return byName // a missing folder is no link, and any other problem shows when the path is used
	}
	return filepath.Join(target, parent)
}

func isSameFile(a, b string) bool {
	first, err := os.Stat(a)
	if err != nil {
		return false
	}
	second, err := os.Stat(b)
	return err == nil && os.SameFile(first, second)
}

// Join is [filepath.Join], except that it leaves each ".." for the system or [Clean] to apply.
func Join(folder, path string) string {
	switch {
	case !strings.Contains(folder, parent) && !strings.Contains(path, parent):
		return filepath.Join(folder, path)
	case folder == "":
		return path
	}
	return strings.TrimRightFunc(folder, isSeparator) + separator + path
}

// Dir is [filepath.Dir] with [Clean].
func Dir(path string) string {
	folder, _ := filepath.Split(path)
	return Clean(folder)
}

// Abs is [filepath.Abs] with [Clean].
func Abs(path string) (string, error) {
	path = Clean(path)
	if !strings.HasPrefix(path, parent) {
		return filepath.Abs(path)
	}
	working, err := os.Getwd()
	if err != nil {
		return "", err
	}
	return Clean(Join(working, path)), nil
}

// ReadLink returns the path that a symbolic link leads to, which may be missing, or another link. It fails if path is
// not a link.
func ReadLink(path string) (string, error) {
	target, err := os.Readlink(path)
	if err != nil {
		return "", err
	}
	if !filepath.IsAbs(target) {
		target = Join(Dir(path), target)
	}
	return Clean(target), nil
}
