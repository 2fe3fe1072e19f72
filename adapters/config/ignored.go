package config

import (
	"os"

	"github.com/tundish-go/tundish/internal/lib/address"
)

// IgnoredVariable returns a note if an environment variable points to an inbox other than the given database, and ""
// otherwise. Such variables are never honored, because a hook or cron job would not see them and would use a different
// inbox (CFG-1.6). Call it only if the user did not specify the database. The file argument is the configuration file
// that the user specified, if any.
//
// The note omits the variable's value, which may contain a password.
func IgnoredVariable(database, file string, getenv func(string) string, home func() (string, error)) string {
	pointsElsewhere := func(variable, used string) bool {
		if getenv(variable) == "" {
			return false
		}
		named, _ := UnderHome(getenv(variable), home) // without a home folder, they differ
		used, err := UnderHome(used, home)
		return err == nil && !isSamePlace(named, used)
	}

	candidates := [][2]string{{"TUNDISH_DB", database}, {"TUNDISH_DATABASE", database}}
	if file == "" {
		candidates = append(candidates, [2]string{"TUNDISH_CONFIG", defaultFile}, [2]string{"HOME", "~/"})
	}

	for _, candidate := range candidates {
		if variable, used := candidate[0], candidate[1]; pointsElsewhere(variable, used) {
			return variable + " does not choose the inbox, which is " + address.FullLabel(database)
		}
	}
	return ""
}

// isSamePlace reports whether two paths or addresses lead to the same file, folder or schema.
func isSamePlace(a, b string) bool {
	if address.FullLabel(a) == address.FullLabel(b) {
		return true
	}
	first, firstErr := os.Stat(a)
	second, secondErr := os.Stat(b)
	return firstErr == nil && secondErr == nil && os.SameFile(first, second)
}
