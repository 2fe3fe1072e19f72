package atomicfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/tundish-go/tundish/internal/lib/syspath"
)

// tempExtension ends the name of a temporary file, which is TARGET.NUMBER.part.
const tempExtension = ".part"

// Abandoned lists the temporary files that killed processes have left behind while writing path. It
// also lists abandoned files in other folders that were created with Options.LinkBeside set to
// path, and the links to them. SQLite's -wal, -shm and -journal files of each temporary file are
// included. The caller can remove everything in the order of the list.
func Abandoned(path string) (left []string) {
	path, err := Resolve(path)
	if err != nil {
		return nil
	}
	folder, err := os.ReadDir(syspath.Dir(path))
	if err != nil {
		return nil
	}
	for _, entry := range folder {
		suffix, ours := strings.CutPrefix(entry.Name(), filepath.Base(path))
		if ours && isTempSuffix(suffix) {
			left = append(left, abandonedAt(filepath.Join(syspath.Dir(path), entry.Name()), suffix)...)
		}
	}
	return left
}

// isTempSuffix reports whether suffix has the form .NUMBER.part.
func isTempSuffix(suffix string) bool {
	rest, hasExtension := strings.CutSuffix(suffix, tempExtension)
	digits, hasDot := strings.CutPrefix(rest, ".")
	isNumber := digits != "" && strings.Trim(digits, "0123456789") == ""
	return hasExtension && hasDot && isNumber
}

// abandonedAt is Abandoned for one name, which is a temporary file or a link to one.
func abandonedAt(name, tempSuffix string) (left []string) {
	info, err := os.Lstat(name)
	if err != nil {
		return nil
	}
	temp := name
	if info.Mode()&fs.ModeSymlink != 0 {
		link := info
		temp, err = os.Readlink(name)
		if err != nil || !strings.HasSuffix(temp, tempSuffix) {
			return nil
		}
		info, err = os.Lstat(temp)
		if errors.Is(err, fs.ErrNotExist) {
			return []string{name}
		}
		// A link must not let one user trick root into removing another user's file.
		if err != nil || !sameOwner(link, info) {
			return nil
		}
	}
	if !info.Mode().IsRegular() || isLocked(temp) {
		return nil
	}

	for _, suffix := range []string{"-wal", "-shm", "-journal", ""} {
		if _, err := os.Lstat(temp + suffix); err == nil {
			left = append(left, temp+suffix)
		}
	}
	if temp != name {
		left = append(left, name)
	}
	return left
}

// linkBeside creates a symbolic link to the temporary file beside path, where Abandoned finds it.
// If that fails, the temporary file can only be found in its own folder.
func (f *File) linkBeside(path string) {
	temp, err := syspath.Abs(f.Name())
	if err != nil {
		return
	}
	path, err = Resolve(path)
	if err != nil || path == f.target {
		return
	}
	suffix := strings.TrimPrefix(filepath.Base(temp), filepath.Base(f.target))
	link := path + suffix
	if err := os.Symlink(temp, link); err == nil {
		f.link = link
	}
}
