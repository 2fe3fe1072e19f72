package domain

import (
	"bytes"
	"fmt"
	"unicode/utf8"
)

// TrimBOM returns text without the byte order mark that some editors add at the start of a UTF-8 file (IN-1).
func TrimBOM(text []byte) []byte { return bytes.TrimPrefix(text, []byte("\uFEFF")) }

// CheckEncoding returns an error with code Invalid if the first bytes of an input show that it is UTF-16, UTF-32 or
// gzip. The what argument names the input in the error, such as "the text" (IN-1).
func CheckEncoding(what string, start []byte) error {
	has := func(prefix string) bool { return bytes.HasPrefix(start, []byte(prefix)) }
	// Without a byte order mark, UTF-16 is recognized by the zero byte beside each ASCII character.
	// highByte is the index of that byte in a code unit: 0 for big-endian, and 1 for little-endian.
	isUTF16 := func(highByte int) bool {
		if len(start) < 4 {
			return false
		}
		highBytesZero := start[highByte] == 0 && start[highByte+2] == 0
		lowBytesSet := start[1-highByte] != 0 && start[3-highByte] != 0
		return highBytesZero && lowBytesSet
	}

	var name string
	switch {
	case has("\x1f\x8b"):
		return invalid("unpack it with gunzip -c", "%s is compressed with gzip", what)
	case has("\xff\xfe\x00\x00"), has("\x00\x00\xfe\xff"):
		name = "UTF-32"
	case has("\xff\xfe"), has("\xfe\xff"):
		name = "UTF-16"
	case isUTF16(1):
		name = "UTF-16LE"
	case isUTF16(0):
		name = "UTF-16BE"
	default:
		return nil
	}
	return invalid("convert it with iconv -f "+name+" -t UTF-8", "%s is not valid UTF-8: it looks like %s", what, name)
}

// CheckUTF8 returns an error with code Invalid unless text is valid UTF-8. The error identifies the encoding if
// CheckEncoding recognizes it, and otherwise reports the first invalid byte and its position (IN-1).
func CheckUTF8(what string, text []byte) error {
	if utf8.Valid(text) {
		return nil
	}
	if err := CheckEncoding(what, text); err != nil {
		return err
	}

	at := 0
	for {
		r, size := utf8.DecodeRune(text[at:])
		if r == utf8.RuneError && size == 1 {
			break
		}
		at += size
	}

	place := fmt.Sprintf("byte %d", at-bytes.LastIndexByte(text[:at], '\n'))
	if lines := bytes.Count(text[:at], []byte("\n")); lines > 0 {
		place += fmt.Sprintf(" of line %d", lines+1)
	}
	return invalid("encode it as UTF-8; for Latin-1, use iconv -f CP1252 -t UTF-8", "%s is not valid UTF-8: %s is 0x%02X", what, place, text[at])
}
