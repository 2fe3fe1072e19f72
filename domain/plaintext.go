package domain

import (
	"bytes"
	"cmp"
	"unicode"
)

// This file decides whether an input is text that can become a job, for publish --raw and work --file.

// CheckPlainText returns an error unless input is plain text in UTF-8. The what argument names the input in the error.
func CheckPlainText(what string, input []byte) error {
	return cmp.Or(CheckNotBinary(what, input), CheckUTF8(what, input))
}

// CheckNotBinary returns an error if the first bytes of an input show that none of its lines can be read as text.
func CheckNotBinary(what string, start []byte) error {
	if err := CheckEncoding(what, start); err != nil || bytes.IndexByte(start, 0) < 0 {
		return err
	}
	return &Error{Code: Invalid, Text: what + " contains a NUL byte", Remedy: "save it as plain text in UTF-8"}
}

// IsBlank reports whether text has no visible characters.
func IsBlank(text []byte) bool {
	return !bytes.ContainsFunc(text, func(r rune) bool { return !unicode.In(r, unicode.White_Space, unicode.Cc, unicode.Cf) })
}
