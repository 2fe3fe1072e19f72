package config

import (
	"path/filepath"
	"strings"

	"github.com/tundish-go/tundish/internal/lib/home"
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

// Home is [home.Folder].
func Home() (string, error) { return home.Folder() }

// Login is [home.Login].
func Login() string { return home.Login() }
