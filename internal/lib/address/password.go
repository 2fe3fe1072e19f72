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
	if err := checkEnds(text); err != nil { // before the end is cut off with the password
		return "", "", err
	}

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

// WithoutPassword returns a path or an address as it was given, for a suggested command, but without any
// password (SRV-1.5). Of an address that cannot be used, it returns only the scheme.
func WithoutPassword(text string) string {
	if !Is(text) {
		return Hide(text)
	}
	rest, _, err := CutPassword(text)
	if err != nil {
		scheme, _, _ := strings.Cut(text, "://")
		return scheme + "://…"
	}
	return rest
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
