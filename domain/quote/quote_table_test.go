package quote

import (
	"strings"
	"testing"
)

// Rules: WATCH-7.4
func TestALongOrUnusualAddressIsQuoted(t *testing.T) {
	for path, isQuoted := range map[string]bool{"job": false, `a"b`: true, "a`b": true, strings.Repeat("a", maxAddress): true} {
		if got := Address("https://ci.example/" + path); (got[0] == '"') != isQuoted {
			t.Errorf("got %s", got)
		}
	}
}

// Rules: WATCH-8.7
func TestAnAppLacksItsSuffixIfOnlyItsNameIsTrusted(t *testing.T) {
	for trust, want := range map[string]bool{"Lint": true, "lint lint[bot]": false, "ann": false} {
		if got := LacksAppSuffix(strings.Fields(trust), "lint[bot]"); got != want {
			t.Errorf("%s: got %t", trust, got)
		}
	}
}

func TestShortenCutsAtTheEndOfACharacter(t *testing.T) {
	for text, want := range map[string]string{"": "", "abc": "abc", "abcd": "abc…", "abé": "ab…"} {
		if got := Shorten(text, 3); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}
