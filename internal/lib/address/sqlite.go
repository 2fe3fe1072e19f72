package address

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain"
)

// CheckFileURI returns an error for an SQLite URI such as file:/data/inbox.db. As a path, it would
// name a folder "file:" in the working folder (CFG-3).
func CheckFileURI(path string) error {
	if !strings.HasPrefix(path, "file:") {
		return nil
	}
	shown, _, _ := strings.Cut(path, "?") // a parameter may be a password
	return invalidError(fmt.Sprintf("the database %q is an SQLite URI and not a path", domain.Shorten(Hide(shown))),
		"write only the path; if a name really begins with file:, put ./ before it")
}

// CheckDriverOptions returns an error if a path ends in options for an SQLite driver, as
// inbox.db?_journal_mode=WAL does. Releases before 0.4.0 have created files with such names, so the name of
// an existing file is accepted (CFG-3).
func CheckDriverOptions(path string) error {
	file, query, _ := strings.Cut(path, "?")
	if strings.HasSuffix(query, ".db") || !slices.ContainsFunc(strings.Split(query, "&"), isDriverOption) {
		return nil
	}
	if _, err := os.Stat(path); err == nil {
		return nil
	}
	return invalidError(fmt.Sprintf("the database path %q is followed by options for an SQLite driver", domain.Shorten(file)),
		"leave out the ? and all that follows; tundish sets the options itself")
}

func isDriverOption(parameter string) bool {
	name, _, hasValue := strings.Cut(parameter, "=")
	ofSQLite := slices.Contains([]string{"cache", "immutable", "mode", "modeof", "nolock", "psow", "vfs"}, name)
	return hasValue && (ofSQLite || strings.HasPrefix(name, "_"))
}
