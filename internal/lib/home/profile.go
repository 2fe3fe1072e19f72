package home

import (
	"os"
	"path/filepath"
)

// chooseProfile returns the home folder on Windows, or "" if there is none (WIN-5).
//
// USERPROFILE comes first, because Codex's sandbox runs commands under another account, and leaves that
// variable as it is. But releases before 0.3.0 used the account's folder, so an inbox that is only there
// stays in use.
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

// hasInbox reports whether a home folder has the default database, or a configuration, which may name another.
func hasInbox(home string) bool {
	for _, file := range []string{".local/state/tundish/tundish.db", ".config/tundish/config.yml"} {
		if _, err := os.Stat(filepath.Join(home, file)); err == nil {
			return true
		}
	}
	return false
}
