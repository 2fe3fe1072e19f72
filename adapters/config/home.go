package config

import (
	"strings"

	"github.com/tundish-go/tundish/internal/lib/syspath"
)

// UnderHome replaces a leading ~/ in a path with the home directory. Shells do this too, but not in an argument such as
// --db=~/x.db (CFG-3).
func UnderHome(path string, home func() (string, error)) (string, error) {
	rest, hasTilde := strings.CutPrefix(path, "~/")
	if !hasTilde {
		return path, nil
	}
	folder, err := home()
	return syspath.Join(folder, rest), err
}
