// Package textsearch decides which items match a text search (WEB-6.6).
//
// This package is not covered by the guides and may change in any release.
package textsearch

import (
	"bytes"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Matcher returns a function that reports whether an item's key or payload contains the given text, ignoring case.
//
// The text may have been copied from a display that indents JSON and decodes its strings, so a payload also matches if
// it differs only in its escape sequences or in the amount of white space.
func Matcher(text string) func(inbox.Item) bool {
	if text == "" {
		return func(inbox.Item) bool { return true }
	}
	lower := strings.ToLower(text)
	literal := []byte(lower)
	hasSpace := strings.ContainsFunc(text, unicode.IsSpace)
	fromString, fromJSON := normalize([]byte(text)), normalize(unescape([]byte(text)))

	return func(item inbox.Item) bool {
		keyMatches := item.Key != nil && strings.Contains(strings.ToLower(*item.Key), lower)
		if keyMatches || bytes.Contains(bytes.ToLower(item.Payload), literal) {
			return true
		}
		mayLookDifferent := hasSpace || bytes.IndexByte(item.Payload, '\\') >= 0
		if !mayLookDifferent || len(fromJSON) == 0 {
			return false
		}
		payload := normalize(unescape(item.Payload))
		return bytes.Contains(payload, fromString) || bytes.Contains(payload, fromJSON)
	}
}

// normalize returns a text in lower case, with a single space between its words. It removes all white space at the ends
// and next to the punctuation of JSON.
func normalize(text []byte) []byte {
	normal := make([]byte, 0, len(text))
	followsWord, followsSpace := false, false
	for _, r := range string(text) {
		if unicode.IsSpace(r) {
			followsSpace = true
			continue
		}
		isInWord := !isPunctuation(r)
		if followsWord && followsSpace && isInWord {
			normal = append(normal, ' ')
		}
		normal = utf8.AppendRune(normal, unicode.ToLower(r))
		followsWord, followsSpace = isInWord, false
	}
	return normal
}

func isPunctuation(r rune) bool {
	switch r {
	case '{', '}', '[', ']', ':', ',':
		return true
	}
	return false
}

// unescape decodes the escapes of JSON in a text, which may be any part of a JSON value. It keeps a backslash that begins
// no escape.
func unescape(text []byte) []byte {
	plain := make([]byte, 0, len(text))
	for {
		i := bytes.IndexByte(text, '\\')
		if i < 0 {
			return append(plain, text...)
		}
		r, size := decodeEscape(text[i:])
		plain, text = utf8.AppendRune(append(plain, text[:i]...), r), text[i+size:]
	}
}

// decodeEscape returns the character of the escape at the start of a text, and the escape's length in bytes.
func decodeEscape(text []byte) (r rune, size int) {
	const letters, characters = `"\/bfnrt`, "\"\\/\b\f\n\r\t"
	if len(text) > 1 {
		if i := strings.IndexByte(letters, text[1]); i >= 0 {
			return rune(characters[i]), 2
		}
	}

	first, ok := decodeUnit(text)
	if !ok {
		return '\\', 1
	}
	second, _ := decodeUnit(text[unitBytes:])
	if pair := utf16.DecodeRune(first, second); pair != unicode.ReplacementChar {
		return pair, 2 * unitBytes
	}
	return first, unitBytes
}

const unitBytes = len(`\u0000`)

// decodeUnit returns the UTF-16 code unit that is escaped at the start of a text.
func decodeUnit(text []byte) (unit rune, ok bool) {
	if len(text) < unitBytes || !bytes.HasPrefix(text, []byte(`\u`)) {
		return 0, false
	}
	number, err := strconv.ParseUint(string(text[2:unitBytes]), 16, 16)
	return rune(number), err == nil
}
