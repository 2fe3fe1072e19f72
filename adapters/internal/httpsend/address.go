package httpsend

import (
	"net/url"
	"strings"

	"github.com/tundish-go/tundish/domain"
)

// ParseAddress parses and checks the URL of a receiver. Safe is the URL as errors may show it:
// without the user, the password and the query, which may be secret. An error has code Invalid.
func ParseAddress(text string) (u *url.URL, safe string, err error) {
	u, err = url.Parse(text)
	if err != nil {
		return nil, "", addressError("is not a URL", safePrefix(text))
	}
	safe = (&url.URL{Scheme: u.Scheme, Host: u.Host, Path: u.Path}).String()
	if u.Opaque != "" {
		safe = u.Scheme + ":…"
	}
	switch {
	case u.User != nil:
		return nil, "", addressError("holds a user or a password, which belong in the environment", safe)
	case u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "":
		return nil, "", addressError("names no HTTP server", safe)
	case u.Fragment != "":
		return nil, "", addressError("has a fragment after #, which no server gets", safe)
	}
	return u, safe, nil
}

// safePrefix returns what an error may show of a URL that cannot be parsed: its scheme and host, or
// nothing if it may contain a password.
func safePrefix(text string) string {
	if strings.Contains(text, "@") {
		return "…"
	}
	scheme, rest, _ := strings.Cut(text, "://")
	host, _, _ := strings.Cut(rest, "/")
	return scheme + "://" + host
}

func addressError(why, safe string) error {
	return &domain.Error{
		Code: domain.Invalid, Text: "the address \"" + domain.Shorten(domain.Escape(safe)) + "\" " + why,
		Remedy: "write http://HOST:PORT or https://HOST, and a path if the receiver needs one",
	}
}
