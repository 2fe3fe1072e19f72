// Package home finds the user's home folder and login name, whatever the environment says.
package home

import (
	"cmp"
	"os"
	"path/filepath"

	"github.com/tundish-go/tundish/domain"
)

// homeOr checks the home folder from the user database. If there is none, it takes the
// one from the environment.
func homeOr(folder string) (string, error) {
	if filepath.IsAbs(folder) {
		return folder, nil
	}
	folder, err := os.UserHomeDir()
	if err != nil || !filepath.IsAbs(folder) {
		return "", &domain.Error{
			Code: domain.IO, Text: "your home folder is not known: the passwd database has no entry for you and HOME is not set",
			Remedy: "give --db and --config",
		}
	}
	return folder, nil
}

func loginOr(name string) string {
	return cmp.Or(name, os.Getenv("LOGNAME"), os.Getenv("USER"))
}
