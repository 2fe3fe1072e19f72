package domain

import (
	"encoding/json"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// Hidden reports whether r is a character that could mislead a reader. These are the control characters other than
// newline and tab, the line and paragraph separators, the bidirectional controls and the Unicode tag characters
// (PULL-16).
func Hidden(r rune) bool {
	if r < utf8.RuneSelf {
		isControl := r < ' ' || r == 0x7F
		return isControl && r != '\n' && r != '\t'
	}
	switch {
	case unicode.IsControl(r):
		return true
	case r == 0x2028, r == 0x2029: // they break lines, but are not control characters
		return true
	case r == 0x061C, r == 0x200E, r == 0x200F: // bidirectional marks
		return true
	case r >= 0x202A && r <= 0x202E, r >= 0x2066 && r <= 0x2069: // bidirectional embeddings, overrides and isolates
		return true
	case r >= 0xE0000 && r <= 0xE007F: // tag characters
		return true
	}
	return false
}

// Plain reports whether text contains only visible ASCII characters and spaces. Nearly all text does, so callers use
// this check as a fast path.
func Plain(text string) bool {
	for i := range len(text) {
		if text[i] < ' ' || text[i] >= 0x7F {
			return false
		}
	}
	return true
}

// Escape replaces newlines, tabs and [Hidden] characters in text with JSON \u escapes. The result is one line. If text
// is compact JSON, its meaning stays the same (PULL-16, CMD-5).
func Escape(text string) string {
	if Plain(text) {
		return text
	}
	if utf8.ValidString(text) && !strings.ContainsFunc(text, needsEscape) {
		return text
	}
	var b strings.Builder
	for _, r := range text {
		if needsEscape(r) {
			writeEscape(&b, r)
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}

func needsEscape(r rune) bool { return Hidden(r) || r == '\n' || r == '\t' }

func writeEscape(b *strings.Builder, r rune) {
	if hi, lo := utf16.EncodeRune(r); hi != utf8.RuneError {
		writeUnit(b, hi)
		r = lo
	}
	writeUnit(b, r)
}

// writeUnit writes a UTF-16 code unit as a \u escape.
func writeUnit(b *strings.Builder, unit rune) {
	const digits = "0123456789abcdef"
	b.WriteString(`\u`)
	for shift := 12; shift >= 0; shift -= 4 {
		b.WriteByte(digits[unit>>shift&0xF])
	}
}

// MaxLabelBytes is the maximum length of a label, such as a queue name or a key. See [CheckLabel].
const MaxLabelBytes = 255

// CheckLabel returns an error with code Invalid unless s is 1 to 255 bytes of UTF-8 without [Hidden] characters,
// newlines or tabs (OBJ-5, OUT-1). The what argument names the value in the error.
func CheckLabel(what, s string) error {
	switch {
	case s == "":
		return invalid("give at least one character", "the %s is empty", what)
	case !utf8.ValidString(s):
		return invalid("encode it as UTF-8", "the %s %q is not valid UTF-8", what, Shorten(s))
	case len(s) > MaxLabelBytes:
		return invalid(fmt.Sprintf("shorten it to %d bytes", MaxLabelBytes), "the %s %q is %d bytes long", what, Shorten(s), len(s))
	}
	for _, r := range s {
		if Hidden(r) || r == '\n' || r == '\t' {
			return invalid("leave control, bidirectional and tag characters out", "the %s %q contains %U", what, Shorten(s), r)
		}
	}
	return nil
}

// JSON encodes value as a single line of JSON, without escaping <, > or &. It panics if the value cannot be encoded, so
// use it only with simple types, such as a struct of strings and numbers.
func JSON(value any) string {
	var b strings.Builder
	encoder := json.NewEncoder(&b)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(value); err != nil {
		panic(err)
	}
	return strings.TrimSuffix(b.String(), "\n")
}

// Shorten truncates s to 40 bytes plus an ellipsis, for use in an error message.
func Shorten(s string) string {
	const most = 40
	if len(s) <= most {
		return s
	}
	return Truncate(s, most) + "…"
}

// Truncate shortens text to at most size bytes, on a character boundary.
func Truncate(text string, size int) string {
	if len(text) <= size {
		return text
	}
	end := size
	for end > 0 && end > size-utf8.UTFMax && !utf8.RuneStart(text[end]) {
		end--
	}
	return text[:end]
}

func invalid(remedy, format string, args ...any) error {
	return &Error{Code: Invalid, Text: fmt.Sprintf(format, args...), Remedy: remedy}
}
