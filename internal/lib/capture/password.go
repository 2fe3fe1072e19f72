package capture

import (
	"regexp"
	"strings"
)

// maxLoginBytes is how long the user and the password of a URL may be, and still be found if an excerpt begins in them.
const maxLoginBytes = 256

// maskPasswords puts an asterisk in the place of each byte of a URL's password, so the text keeps its length.
func maskPasswords(text string) string {
	loginOfURL := regexp.MustCompile(`://[^\s/:"']*:[^\s/"]+@`) // ://USER:PASSWORD@
	return loginOfURL.ReplaceAllStringFunc(text, func(login string) string {
		user, password, _ := strings.Cut(login[len("://"):len(login)-len("@")], ":")
		return "://" + user + ":" + strings.Repeat("*", len(password)) + "@"
	})
}
