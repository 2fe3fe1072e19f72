package config

import (
	"cmp"
	"path/filepath"
)

// Location returns the absolute path of the file that Load reads. If that cannot be found out, it
// returns the path as it is written.
func Location(path string, home func() (string, error)) string {
	path = cmp.Or(path, defaultFile)
	file, err := UnderHome(path, home)
	if err == nil {
		file, err = filepath.Abs(file)
	}
	if err != nil {
		return path
	}
	return file
}
