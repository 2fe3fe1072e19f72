package address

import (
	"fmt"
	"os"
	"path/filepath"
)

// CheckStrayDatabase returns an error if there is no database at resolved, where path leads, but there is one where
// releases up to 0.13.0 took path to lead. Its data would otherwise seem to have vanished (CFG-3.6).
func CheckStrayDatabase(path, resolved string) error {
	if path == resolved || hasContent(resolved) {
		return nil
	}
	stray := resolveByName(path)
	// Another process may be creating the database, so resolved is looked at again, and last.
	if !hasContent(stray) || hasContent(resolved) {
		return nil
	}
	return invalidError(
		fmt.Sprintf("the path %q leads to %q, where there is no database, but releases up to 0.13.0 took it to mean %q, where there is one", path, resolved, stray),
		"name the one that you mean by its whole path")
}

// resolveByName makes a path absolute and follows the links in its last element, but removes each ".." together with
// the name before it, even if that is a link. It returns "" if it finds no end.
func resolveByName(path string) string {
	path, err := filepath.Abs(path)
	if err != nil {
		return ""
	}
	const maxLinks = 40 // the limit of Linux
	for range maxLinks {
		target, err := os.Readlink(path)
		if err != nil {
			return path
		}
		if !filepath.IsAbs(target) {
			target = filepath.Join(filepath.Dir(path), target)
		}
		path = target
	}
	return ""
}

// hasContent does not open the file, because closing it would release the locks that SQLite holds for this process.
func hasContent(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular() && info.Size() > 0
}
