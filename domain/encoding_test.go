package domain

import (
	"cmp"
	"strings"
	"testing"
	"unicode/utf8"
)

func TestOtherEncodingsAreNamed(t *testing.T) {
	for text, want := range map[string]string{
		"": "", "Zürich \uFFFD": "", "a\x00": "", "\x00\x00\x00\x00": "", "a\x00bc": "",
		"\xff\xfe{\x00":        "iconv -f UTF-16 ",
		"\xfe\xff\x00{":        "iconv -f UTF-16 ",
		"{\x00}\x00":           "iconv -f UTF-16LE ",
		"\x00{\x00}":           "iconv -f UTF-16BE ",
		"\xff\xfe\x00\x00":     "iconv -f UTF-32 ",
		"\x1f\x8b\x08":         "gunzip",
		"Z\xfcrich":            "byte 2 is 0xFC",
		"\uFFFD\n\ncaf\xe9\nx": "byte 4 of line 3 is 0xE9",
	} {
		err := cmp.Or(CheckUTF8("it", []byte(text)), CheckEncoding("it", []byte(text)))
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%q gives %v, want %q", text, err, want)
		}
	}
}

func FuzzCheckUTF8(f *testing.F) {
	f.Add([]byte("ü\n\xfc"))
	f.Fuzz(func(t *testing.T, text []byte) {
		if err := CheckUTF8("it", text); (err == nil) != utf8.Valid(text) || err != nil && !Plain(err.Error()) {
			t.Errorf("%q gives %v", text, err)
		}
	})
}
