package address

import (
	"cmp"
	"net/url"
	"slices"
	"strings"
)

// CutPassword splits an address into its password, which may be empty, and the rest. The rest has
// passed [Check], so it may be shown and stored (SRV-1).
func CutPassword(text string) (rest, password string, err error) {
	kind, rest, _ := strings.Cut(text, "://")
	place, query, _ := strings.Cut(rest, "?")
	if strings.Contains(place, ":") && queryContainsHost(query) {
		return "", "", ambiguousPasswordError()
	}

	if at := strings.LastIndexByte(place, '@'); at >= 0 {
		var user string
		user, password, _ = strings.Cut(place[:at], ":")
		if password != "" && strings.Contains(query, "@") {
			return "", "", ambiguousPasswordError()
		}
		rest = user + rest[at:]
	}

	if shorter, value := cutParameter(rest, "password"); value != "" {
		if hasBareWord(shorter) { // the rest of a password with & in it
			return "", "", ambiguousPasswordError()
		}
		rest, password = shorter, value
	}

	if hasPassword(rest) {
		return "", "", ambiguousPasswordError()
	}
	rest = kind + "://" + rest
	if err := Check(rest); err != nil {
		return "", "", err
	}

	decoded, _ := url.PathUnescape(password) // if that fails, it was pasted without encoding
	return rest, cmp.Or(decoded, password), nil
}

// queryContainsHost reports whether a URL's query contains @HOST/DATABASE. That suggests that the ?
// before the query is really part of a password. Parameters that name files are skipped, because a
// path can look like @HOST/DATABASE too.
func queryContainsHost(query string) bool {
	for parameter := range strings.SplitSeq(query, "&") {
		name, value := splitParameter(parameter)
		file := strings.HasPrefix(name, "ssl") || strings.HasSuffix(name, "file") || name == "host"
		if _, after, _ := strings.Cut(value, "@"); !file && strings.Contains(after, "/") {
			return true
		}
	}
	return false
}

// hasBareWord reports whether an address has a parameter without a value.
func hasBareWord(text string) bool {
	_, query, found := strings.Cut(text, "?")
	return found && slices.ContainsFunc(strings.Split(query, "&"), func(p string) bool { return !strings.Contains(p, "=") })
}

func ambiguousPasswordError() error {
	return invalidError("the password in the address of the database cannot be separated from the rest of the address",
		"write postgres://USER:PASSWORD@HOST/DATABASE, with %3F for ? in the password and %40 for any other @; sslpassword belongs in PGSSLPASSWORD")
}

// CheckPath returns an error if a database path is really a mistyped address, a connection string,
// or a command pasted from a hosting provider, such as psql 'postgres://…'. A password in such a
// text would otherwise end up in the name of a file.
func CheckPath(path string) error {
	if err := CheckFileURI(path); err != nil {
		return err
	}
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

// Hide returns a message with an ellipsis in place of anything that may be the password of a
// database address.
func Hide(text string) string {
	if before, rest, ok := strings.Cut(text, "://"); ok {
		if at := strings.LastIndexByte(rest, '@'); at >= 0 && strings.Contains(rest[:at], ":") {
			text = before + "://…" + rest[at:]
		}
	}
	if before, rest, ok := strings.Cut(text, "password="); ok {
		_, after, _ := strings.Cut(rest, " ")
		text = strings.TrimSpace(before + "password=… " + after)
	}
	return text
}
