package domain

import (
	"strings"
	"testing"
	"unicode/utf8"
)

// Rules: PULL-16.1
func TestStripANSI(t *testing.T) {
	for text, want := range map[string]string{
		"a[31m ü": "a[31m ü",
		"\x1b[1;31mFAIL\x1b[0m: got \x1b[38:5:196m13\x1b[m\r\n": "FAIL: got 13\r\n",
		"\x1b[?25l\x1b[2K\x1b[1Gdone\x1b(B\x1b[m":               "done",
		"\x1b]8;;file:///a.go\x1b\\a.go\x1b]8;;\x1b\\:7":        "a.go:7",
		"\x1b]0;title\a\x1b7text\x1b8":                          "text",
		"\x1b]cut\nnext\a":                                      "]cut\nnext\a",
		"\x1b]cut \x1b[1mbold":                                  "]cut bold",
		"\x1b[3\nnext":                                          "[3\nnext",
		"\x1b[31":                                               "[31",
		"\x1b(ü\x1bü\x1b\x1b":                                   "(üü",
	} {
		if got := StripANSI(text); got != want {
			t.Errorf("StripANSI(%q) = %q, want %q", text, got, want)
		}
	}
}

func FuzzStripANSI(f *testing.F) {
	f.Add("\x1b[1mü\x1b]0;a\a\n\x1b(B\x1bPx\x1b\\")
	f.Fuzz(func(t *testing.T, text string) {
		got := StripANSI(text)
		if strings.Contains(got, "\x1b") || strings.Count(got, "\n") != strings.Count(text, "\n") || utf8.ValidString(text) && !utf8.ValidString(got) {
			t.Errorf("StripANSI(%q) = %q", text, got)
		}
		if again := StripANSI("\x1b[31m" + got + "\x1b[0m"); again != got {
			t.Errorf("%q in red becomes %q", got, again)
		}
	})
}
