package home

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
)

// CorrectWorkingFolder sets PWD to the working folder's name on disk, if the two differ only in
// letter case.
//
// After "cd App" for the folder app on a Mac, the shell keeps what was typed, and os.Getwd and
// filepath.Abs return that. Hosts give their hooks the name on disk, so the two would count as
// different folders (SES-10). A path through a symbolic link stays as it is.
func CorrectWorkingFolder() {
	typed := os.Getenv("PWD")
	onDisk, err := syscall.Getwd()
	if err != nil || typed == "" || typed == onDisk {
		return
	}
	if target, err := filepath.EvalSymlinks(typed); err == nil && target != onDisk && strings.EqualFold(target, onDisk) {
		_ = os.Setenv("PWD", onDisk) // a path is a valid value
	}
}

// SameFolder reports whether two paths are equal, or differ only in letter case on a file system
// that ignores case. The paths must not contain symbolic links.
func SameFolder(a, b string) bool {
	if a == b || !strings.EqualFold(a, b) {
		return a == b
	}
	first, err := os.Stat(a)
	if err != nil {
		return false
	}
	second, err := os.Stat(b)
	return err == nil && os.SameFile(first, second)
}
