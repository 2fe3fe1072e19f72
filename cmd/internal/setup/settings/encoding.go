package settings

import (
	"bytes"
	"encoding/binary"
	"unicode/utf16"
)

// decodeUTF16 converts little-endian UTF-16 with a byte order mark to UTF-8. Windows PowerShell saves files
// like that, and Claude Code reads them. Any other text is returned unchanged, and so is one that
// encodeUTF16 could not restore exactly.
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
