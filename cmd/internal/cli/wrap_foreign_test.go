package cli

import (
	"strings"
	"testing"
)

// Rules: LOG-6.3
func TestOnlyLinksAreWiderThanTheTerminal(t *testing.T) {
	const (
		tone   = "\U0001f3fd"
		thumb  = "\U0001f44d" + tone
		blank  = "\u2800"
		number = "\u0600" // a format character that takes a column
		indent = "  "
	)
	for text, want := range map[string]string{
		"a b":                         "a b",
		"abcdefghijkl m n":            "abcdefghij|kl m n",
		"日本語日本語 a":                    "日本語日本|語 a",
		"a日本語日本語":                     "a日本語日|本語",
		strings.Repeat(tone, 6):       strings.Repeat(tone, 5) + "|" + tone,
		strings.Repeat(number, 11):    strings.Repeat(number, 10) + "|" + number,
		"䷀䷀䷀㉈㉈㉈":                      "䷀䷀䷀㉈㉈|㉈",
		thumb + thumb + " " + thumb:   thumb + thumb + "|" + thumb,
		"see https://a.test/b/c now":  "see|https://a.test/b/c|now",
		"http://a.test:3000/b":        "http://a.test:3000/b",
		`in "/home/ann/work/app"`:     `in|"/home/ann/work/app"`,
		"/abcdefghi16:00:00":          "/abcdefghi|16:00:00",
		"/abcdefghiMay" + blank + "1": "/abcdefghi|May" + blank + "1",
	} {
		want = indent + strings.ReplaceAll(want, "|", "\n"+indent) + "\n"
		if got := (Size{Columns: 12}).WrapForeign(indent, indent, text); got != want {
			t.Errorf("%q is wrapped as %q, want %q", text, got, want)
		}
	}
}

// Rules: LOG-6.3
func TestNoWordIsBrokenWithoutAWidth(t *testing.T) {
	if got := (Size{}).WrapForeign("", "  ", "abcdefghijkl m"); got != "abcdefghijkl m\n" {
		t.Errorf("got %q, want the text on one line", got)
	}
}
