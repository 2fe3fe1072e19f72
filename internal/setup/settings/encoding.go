package settings

import (
	"bytes"
	"encoding/binary"
	"unicode/utf16"
)

// decodeUTF16 converts a text in UTF-16, as Windows PowerShell saves it and Claude Code reads it, to
// UTF-8. It returns any other text as it is, and so one that widen would not give back.
func decodeUTF16(text []byte) (utf8 []byte, wide bool) {
	if !bytes.HasPrefix(text, []byte("\xff\xfe")) {
		return text, false
	}
	units := make([]uint16, len(text)/2)
	for i := range units {
		units[i] = binary.LittleEndian.Uint16(text[2*i:])
	}
	if utf8 = []byte(string(utf16.Decode(units))); !bytes.Equal(encodeUTF16(utf8), text) {
		return text, false
	}
	return utf8, true
}

func encodeUTF16(text []byte) (wide []byte) {
	for _, unit := range utf16.Encode(bytes.Runes(text)) {
		wide = binary.LittleEndian.AppendUint16(wide, unit)
	}
	return wide
}

// encode returns a text in the file's own encoding.
func (f file) encode(text []byte) []byte {
	if f.utf16 {
		return encodeUTF16(text)
	}
	return text
}
