package prompts

import "strings"

// ShortIDLength is how many of an id's last characters stand for it. Its beginning is a time, which
// prompts share.
const ShortIDLength = 8

const hexDigits = "0123456789abcdef"

// ShortID returns the end of a prompt's id, or all of a damaged one.
func ShortID(id string) string {
	if !IsWholeID(id) {
		return id
	}
	return id[len(id)-ShortIDLength:]
}

// IsShortID reports whether a word has the form of the end of an id, and is long enough to stand for it.
func IsShortID(word string) bool {
	return len(word) >= ShortIDLength && strings.Trim(word, hexDigits+"-") == ""
}

// IsWholeID reports whether a word has the form of an id: ob_ and a UUID.
func IsWholeID(word string) bool {
	const uuidLength = 36
	uuid, hasPrefix := strings.CutPrefix(word, "ob_")
	return hasPrefix && len(uuid) == uuidLength && IsShortID(uuid)
}
