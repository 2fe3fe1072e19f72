package httpsend

import (
	"net/url"
	"strings"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/redact"
)

// ParseAddress parses and checks the URL of a receiver. Safe is the URL as errors may show it:
// only its scheme and host, because the rest may be secret. An error has code Invalid.
func ParseAddress(text string) (u *url.URL, safe string, err error) {
	u, err = url.Parse(text)
	if err != nil {
		return nil, "", addressError("is not a URL", safePrefix(text))
	}
	safe = redact.Address(u)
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
	scheme, rest, hasScheme := strings.Cut(text, "://")
	if !hasScheme || strings.Contains(text, "@") {
		return "…"
	}
	if at := strings.IndexAny(rest, "/?#"); at >= 0 {
		rest = rest[:at]
	}
	return scheme + "://" + rest
}

func addressError(why, safe string) error {
	return &domain.Error{
		Code: domain.Invalid, Text: "the address \"" + domain.Shorten(domain.Escape(safe)) + "\" " + why,
		Remedy: "write http://HOST:PORT or https://HOST, and a path if the receiver needs one",
	}
}
