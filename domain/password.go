package domain

import (
	"regexp"
	"strings"
)

// These patterns match the forms in which programs print a password. Each has one capture group, which is the password.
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

// MaskPasswords replaces each byte of a password with an asterisk, so the text keeps its length. It recognizes the
// forms ://USER:PASSWORD@, password=PASSWORD and USER:PASSWORD@tcp(HOST).
func MaskPasswords(text string) string {
	patterns := passwordPatternsFor(text)
	if len(patterns) == 0 {
		return text
	}

	masked := []byte(text)
	for _, pattern := range patterns {
		for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatchIndex(text, -1) {
			start, end := match[2], match[3]
			if mayBePassword(text[start:end]) {
				copy(masked[start:end], strings.Repeat("*", end-start))
			}
		}
	}
	return string(masked)
}

// mayBePassword rules out what a pattern finds only because a text has been masked and escaped before: a mask, and a
// port with the lines that follow it.
func mayBePassword(found string) bool {
	isMask := strings.HasPrefix(found, "***")
	isPortAtLineEnd := strings.HasPrefix(strings.TrimLeft(found, "0123456789"), Escape("\n"))
	return !isMask && !isPortAtLineEnd
}

// passwordPatternsFor returns the patterns that may match a text. Most errors need none, and so compile none.
func passwordPatternsFor(text string) (patterns []string) {
	if strings.Contains(text, "://") && strings.Contains(text, "@") {
		patterns = append(patterns, inURL, inURLWithSlash)
	}
	if strings.Contains(strings.ToLower(text), "password=") {
		patterns = append(patterns, inQuery, inSetting)
	}
	if strings.Contains(text, "@tcp") || strings.Contains(text, "@unix") {
		patterns = append(patterns, inMySQLAddress)
	}
	return patterns
}
