package httpsend

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/redact"
)

// maxTargetBytes is how much of a redirect's target an error shows.
const maxTargetBytes = 200

// DescribeStatus returns a status as an error shows it, such as "404 Not Found". For a redirect it adds the
// target's scheme and host, unless they contain one of secrets (OUT-15.24).
func DescribeStatus(status int, header http.Header, secrets ...string) string {
	text := fmt.Sprintf("%d %s", status, http.StatusText(status))
	location, err := url.Parse(header.Get("Location"))
	if isRedirect := status/100 == 3; !isRedirect || err != nil {
		return text
	}
	target := redact.Address(location)
	isShown := func(secret string) bool {
		return secret != "" && (strings.Contains(target, secret) || strings.Contains(location.Host, secret))
	}
	if target == "" || slices.ContainsFunc(secrets, isShown) {
		return text
	}
	return fmt.Sprintf("%s (to %s; redirects are not followed, so correct the route)", text, domain.Truncate(target, maxTargetBytes))
}
