// Package home finds the user's home folder and login name, from the user database if it can.
// It also knows how a disk spells the working folder.
package home

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/tundish-go/tundish/domain"
)

// chooseHome checks the home folder from the user database. If there is none, or it does not
// exist, it takes the one from the environment. A HOME that a process has kept from another
// user replaces no entry.
func chooseHome(fromDatabase string) (string, error) {
	fromEnv, err := os.UserHomeDir()
	envSet := err == nil && filepath.IsAbs(fromEnv)
	switch {
	case filepath.IsAbs(fromDatabase) && (!envSet || fromEnv == fromDatabase || !folderMissing(fromDatabase) || writeDenied(fromEnv)):
		return fromDatabase, nil
	case !envSet:
		return "", &domain.Error{
			Code: domain.IO, Text: "your home folder is not known: the passwd database has no entry for you and HOME is not set",
			Remedy: "give --db and --config",
		}
	}
	return fromEnv, nil
}

// folderMissing reports whether it is certain that there is no such folder.
func folderMissing(folder string) bool {
	info, err := os.Stat(folder)
	return errors.Is(err, fs.ErrNotExist) || err == nil && !info.IsDir()
}

func chooseLogin(name string) string {
	return cmp.Or(name, os.Getenv("LOGNAME"), os.Getenv("USER"))
}
