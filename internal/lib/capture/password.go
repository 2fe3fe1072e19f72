package capture

import (
	"regexp"
	"strings"
	"sync"
)

// maxLoginBytes is how long the user and the password of a URL may be, and still be found if an excerpt begins in them.
const maxLoginBytes = 256

// loginOfURL matches the ://USER:PASSWORD@ of a URL. It is compiled on first use, because most commands never need it.
var loginOfURL = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`://[^\s/:"']*:[^\s/"]+@`) })

// maskPasswords puts an asterisk in the place of each byte of a URL's password, so the text keeps its length.
func maskPasswords(text string) string {
	return loginOfURL().ReplaceAllStringFunc(text, func(login string) string {
		user, password, _ := strings.Cut(login[len("://"):len(login)-len("@")], ":")
		return "://" + user + ":" + strings.Repeat("*", len(password)) + "@"
	})
}
