package config

import (
	"path/filepath"
	"strings"
)

// UnderHome replaces a leading ~/ with the home folder. Shells do this too, but not in
// --db=~/x.db (CFG-3).
func UnderHome(path string, home func() (string, error)) (string, error) {
	rest, short := strings.CutPrefix(path, "~/")
	if !short {
		return path, nil
	}
	folder, err := home()
	return filepath.Join(folder, rest), err
}
