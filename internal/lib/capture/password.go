package capture

import (
	"regexp"
	"strings"
)

// maxLoginBytes is how long the user and the password of an address may be, and still be found if an excerpt begins in them.
const maxLoginBytes = 256

// These patterns match the forms in which programs print a password. The only group of each is the password.
const (
	// inURL matches ://USER:PASSWORD@.
	inURL = `://[^\s/:"']*:([^\s/"]+)@`
	// inURLWithSlash matches the same if the password has a slash. Digits alone before the slash are a port, as in
	// http://localhost:5173/@vite/client.
	inURLWithSlash = `://[^\s/:"'@\[]*:((?:\d*[^\s/"@\d][^\s/"@]*)?/[^\s"@]*(?:@[^\s/"@]*)*)@`
	// inQuery matches a URL's parameter, which ends at the next one.
	inQuery = `(?i)[?&]\w*password=([^\s&"]+)`
	// inSetting matches password=PASSWORD anywhere else, as in a connection string. The value may be in quotes.
	inSetting = `(?i)(?:^|[^?&\w])\w*password=('(?:\\.|[^'\\\n])*'|\\?"[^"\n]*"|[^\s"=][^\s"]*)`
	// inMySQLAddress matches USER:PASSWORD@tcp(HOST), the form of Go's driver for MySQL.
	inMySQLAddress = `\w:(/?[^\s"/][^\s"]*)@(?:tcp[46]?|unix)\(`
)

// maskPasswords puts an asterisk in the place of each byte of a password, so the text keeps its length.
func maskPasswords(text string) string {
	if !strings.ContainsAny(text, "@=") { // no pattern can match, so none is compiled
		return text
	}

	masked := []byte(text)
	for _, pattern := range []string{inURL, inURLWithSlash, inQuery, inSetting, inMySQLAddress} {
		for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatchIndex(text, -1) {
			start, end := match[2], match[3]
			copy(masked[start:end], strings.Repeat("*", end-start))
		}
	}
	return string(masked)
}
