package markdown

import (
	"fmt"
	"html"
	"html/template"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Verbatim escapes text for HTML and omits nothing. A character that is invisible, or that would
// change how others look, is shown as a highlighted escape sequence (WEB-10.4).
func Verbatim(text string) template.HTML { return template.HTML(verbatim(text)) }

func verbatim(text string) string {
	var out strings.Builder
	written, previous := 0, ' '
	for at, r := range text {
		if needsEscape(previous, r) {
			out.WriteString(html.EscapeString(text[written:at]) + "<mark>" + escape(r) + "</mark>")
			written = at + utf8.RuneLen(r)
		}
		previous = r
	}
	return out.String() + html.EscapeString(text[written:])
}

func needsEscape(previous, r rune) bool {
	if r < utf8.RuneSelf {
		return domain.Hidden(r)
	}
	const shapers = "\u200c\u200d\ufe0e\ufe0f" // emoji and some scripts are spelled with these
	if previous >= utf8.RuneSelf && previous != r && strings.ContainsRune(shapers, r) {
		return false
	}
	return domain.Hidden(r) || unicode.In(r, unicode.Cf, unicode.Variation_Selector, unicode.Other_Default_Ignorable_Code_Point)
}

func escape(r rune) string {
	if r > 0xFFFF {
		return fmt.Sprintf(`\U%08x`, r)
	}
	return fmt.Sprintf(`\u%04x`, r)
}

// cleanProse removes terminal color codes and hidden characters from text that is not code. A
// terminal control string (OSC, DCS or APC) is made visible instead of being removed, because its
// words may be part of a command that was written without a code fence.
func cleanProse(text string) string {
	if domain.Plain(text) {
		return text
	}
	return inbox.Strip(strings.NewReplacer("\x1b]", `\u001b]`, "\x1bP", `\u001bP`, "\x1b_", `\u001b_`).Replace(text))
}

// normalize removes the artifacts of how a message was sent: Windows line endings, if every line
// has them, and the colors of git diff --color.
func normalize(message string) string {
	message = strings.ToValidUTF8(message, "\uFFFD")
	if strings.Count(message, "\r\n") == strings.Count(message, "\n") {
		message = strings.ReplaceAll(message, "\r\n", "\n")
	}
	const color = "\x1b\\[[0-9;]*m"
	if strings.Contains(message, "\x1b[") && regexp.MustCompile("(?m)^"+color+"@@ -").MatchString(message) {
		message = regexp.MustCompile(color).ReplaceAllString(message, "")
	}
	return message
}
