// Package workdir lets relative paths keep their meaning after the process has entered another folder.
package workdir

import (
	"os"
	"path/filepath"
	"syscall"

	"github.com/tundish-go/tundish/internal/lib/syspath"
)

// Folder is an earlier working folder. The zero value stands for whichever is the current one.
type Folder struct {
	path string
	info os.FileInfo
}

// Current returns the working folder, or the zero value if that cannot be found.
func Current() Folder {
	path, err := syscall.Getwd() // os.Getwd may return a path through a link, which a deploy can redirect
	if err != nil {
		return Folder{}
	}
	info, err := os.Stat(path)
	if err != nil {
		return Folder{}
	}
	return Folder{path, info}
}

// Dir returns the folder's path. If the folder has been moved or deleted, Dir returns "", which means the
// current folder to os/exec, so that programs can still start.
func (f Folder) Dir() string {
	if info, err := os.Stat(f.path); err != nil || !os.SameFile(info, f.info) {
		return ""
	}
	return f.path
}

// Resolve puts Dir before a relative path, unless that is still the working folder.
func (f Folder) Resolve(path string) string {
	if current, err := os.Stat("."); err == nil && os.SameFile(current, f.info) {
		return path
	}
	isRelative := path != "" && !os.IsPathSeparator(path[0]) && filepath.VolumeName(path) == ""
	if dir := f.Dir(); isRelative && dir != "" {
		return syspath.Join(dir, path)
	}
	return path
}
