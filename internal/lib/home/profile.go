package home

import (
	"os"
	"path/filepath"
)

// chooseProfile returns the home folder on Windows, or "" if there is none (WIN-5). fromEnv is the
// value of USERPROFILE, and ofAccount returns the profile folder of the process's account.
//
// USERPROFILE is preferred, because Codex's sandbox runs commands under another account but leaves
// that variable unchanged. However, releases before 0.3.0 used the account's folder, so that folder
// is chosen if it has an inbox and USERPROFILE has none.
func chooseProfile(fromEnv string, ofAccount func() string) string {
	envUsable := filepath.IsAbs(fromEnv) && !folderMissing(fromEnv)
	if envUsable && hasInbox(fromEnv) {
		return fromEnv
	}
	account := ofAccount()
	if !envUsable || account != "" && hasInbox(account) {
		return account
	}
	return fromEnv
}

// hasInbox reports whether a home folder contains the default database, or a configuration file,
// which may name another database.
func hasInbox(home string) bool {
	for _, file := range []string{".local/state/tundish/tundish.db", ".config/tundish/config.yml"} {
		if _, err := os.Stat(filepath.Join(home, file)); err == nil {
			return true
		}
	}
	return false
}
