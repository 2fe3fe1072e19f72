// Package home finds the user's home folder and login name, preferably in the system's user
// database (home.go), but on Windows in USERPROFILE (profile.go). It also handles folder names on
// disks that ignore case (working.go).
package home

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/tundish-go/tundish/domain"
)

// chooseHome returns fromDatabase, the home folder in the system's user database. If fromDatabase
// is unknown, it returns the home folder from the environment. It does the same if fromDatabase
// does not exist, unless the user cannot write to the environment's folder, as when a process has
// inherited HOME from another user.
func chooseHome(fromDatabase string) (string, error) {
	fromEnv, err := os.UserHomeDir()
	envSet := err == nil && filepath.IsAbs(fromEnv)
	databaseSet := filepath.IsAbs(fromDatabase)
	switch {
	case !databaseSet && !envSet:
		return "", &domain.Error{
			Code: domain.IO, Text: "your home folder is not known: the passwd database has no entry for you and HOME is not set",
			Remedy: "set HOME, or name both the database and the configuration",
		}
	case !databaseSet:
		return fromEnv, nil
	case !envSet || fromEnv == fromDatabase:
		return fromDatabase, nil
	}

	// The two disagree, so the disk decides.
	if folderMissing(fromDatabase) && !writeDenied(fromEnv) {
		return fromEnv, nil
	}
	return fromDatabase, nil
}

// folderMissing reports whether it is certain that there is no such folder.
func folderMissing(folder string) bool {
	info, err := os.Stat(folder)
	return errors.Is(err, fs.ErrNotExist) || err == nil && !info.IsDir()
}

// chooseLogin returns name, which comes from the user database. If name is empty, it falls back to
// LOGNAME and then USER.
func chooseLogin(name string) string {
	return cmp.Or(name, os.Getenv("LOGNAME"), os.Getenv("USER"))
}
