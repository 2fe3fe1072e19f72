package deliveropencode

import (
	"net/url"
	"strings"

	"github.com/tundish-go/tundish/adapters/internal/httpsend"
	"github.com/tundish-go/tundish/domain"
)

// parseServerAddress checks the address of a server, and returns it without a trailing slash.
func parseServerAddress(text string) (string, error) {
	u, shown, err := httpsend.ParseAddress(text)
	if err != nil {
		return "", err
	}
	if u.RawQuery != "" || u.ForceQuery {
		return "", &domain.Error{
			Code: domain.Invalid, Text: "the address " + shown + " of the opencode server has a query",
			Remedy: "leave it out: a session has its own directory",
		}
	}
	return u.Scheme + "://" + u.Host + strings.TrimRight(u.EscapedPath(), "/"), nil
}

func sessionPath(session string) string { return "/session/" + url.PathEscape(session) }
