package atomicfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// tempExtension is that of the names of temporary files, behind a number.
const tempExtension = ".part"

// Abandoned lists what killed processes left of files that they were writing: temporary
// files for path, and those in other folders that were noted at path. What SQLite kept
// beside them comes too, and their notes. All of it can be removed, in this order.
func Abandoned(path string) (left []string) {
	path, err := Resolve(path)
	if err != nil {
		return nil
	}
	folder, err := os.ReadDir(filepath.Dir(path))
	if err != nil {
		return nil
	}
	for _, entry := range folder {
		suffix, ours := strings.CutPrefix(entry.Name(), filepath.Base(path))
		if ours && isTempSuffix(suffix) {
			left = append(left, abandonedAt(filepath.Join(filepath.Dir(path), entry.Name()), suffix)...)
		}
	}
	return left
}

// isTempSuffix reports whether a name ends like those that os.CreateTemp gives here.
func isTempSuffix(suffix string) bool {
	digits, ours := strings.CutSuffix(suffix, tempExtension)
	return ours && len(digits) > 1 && digits[0] == '.' && strings.Trim(digits[1:], "0123456789") == ""
}

// abandonedAt is Abandoned for one temporary file or note.
func abandonedAt(name, tempSuffix string) (left []string) {
	info, err := os.Lstat(name)
	if err != nil {
		return nil
	}
	temp := name
	if info.Mode()&fs.ModeSymlink != 0 {
		link := info
		if temp, err = os.Readlink(name); err != nil || !strings.HasSuffix(temp, tempSuffix) {
			return nil
		}
		info, err = os.Lstat(temp)
		if errors.Is(err, fs.ErrNotExist) {
			return []string{name}
		}
		// Others must not make root remove a file by a note of theirs.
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

// linkBeside keeps a link to a temporary file beside the file at path, where Abandoned finds it.
// Where that can't be done, only a look into the folder of the temporary file finds it.
func (f *File) linkBeside(path string) {
	temp, err := filepath.Abs(f.Name())
	if err != nil {
		return
	}
	if path, err = Resolve(path); err != nil || path == f.target {
		return
	}
	suffix := strings.TrimPrefix(filepath.Base(temp), filepath.Base(f.target))
	if link := path + suffix; os.Symlink(temp, link) == nil {
		f.link = link
	}
}
