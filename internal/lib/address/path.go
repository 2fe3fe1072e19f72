package address

import (
	"cmp"
	"slices"
	"strings"
)

// CheckPath returns an error if the path of a database is probably a mistake, so that a new database would
// appear where nobody looks for it. path is the text as the user wrote it, and resolved is the file to which it
// leads. Every front end calls it for a database that is not an address (CFG-3).
func CheckPath(path, resolved string) error {
	if Is(strings.TrimFunc(path, isStray)) {
		return checkEnds(path)
	}
	return cmp.Or(CheckFileURI(path), checkIsNoAddress(path), CheckSpelling(path, resolved))
}

// checkIsNoAddress returns an error if a database path is really a mistyped address, a connection string,
// or a command pasted from a hosting provider, such as psql 'postgres://…'. A password in such a
// text would otherwise end up in the name of a file.
func checkIsNoAddress(path string) error {
	path = strings.ToLower(path)
	has := func(mark string) bool { return strings.Contains(path, mark) }
	mistyped := strings.HasPrefix(path, "postgres") && has(":") && has("@")
	containsAddress := has("postgres://") || has("postgresql://")
	if mistyped || containsAddress || has("password=") {
		return invalidError("the database is neither a path nor an address", "write only the address, which looks like "+exampleAddress)
	}
	if keyword := connectionKeyword(path); keyword != "" {
		return invalidError("the database has "+keyword+"=, so it is a connection string and not a path", "write it as "+exampleAddress+", or begin the path with ./")
	}
	return nil
}

// connectionKeyword returns the first keyword of a connection string such as "host=db dbname=shop",
// or "" if text is not such a string.
func connectionKeyword(text string) string {
	if first, _, _ := strings.Cut(text, "="); strings.Contains(first, "/") {
		return ""
	}
	for field := range strings.FieldsSeq(strings.ReplaceAll(text, " =", "=")) {
		keyword, _, found := strings.Cut(field, "=")
		if found && slices.Contains([]string{"host", "hostaddr", "port", "dbname", "database", "user", "service"}, keyword) {
			return keyword
		}
	}
	return ""
}
