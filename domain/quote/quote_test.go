package quote

import (
	"strings"
	"testing"
)

// Rules: WATCH-7.4
func TestEveryLineIsMarked(t *testing.T) {
	for text, want := range map[string]string{
		"":                        "",
		"a\n\n\tb":                "\n> a\n> \n> \tb",
		"a\r\nb\rc":               "\n> a\n> b\n> c",
		"a\u2028b\u0085c\vd":      "\n> abcd",
		"\x1b[31ma\x1b[0m\n> b":   "\n> a\n> > b",
		"a\x1b]0;title\x07b\nc":   "\n> ab\n> c",
		"not UTF-8: \xff\nsecond": "\n> not UTF-8: \ufffd\n> second",
	} {
		if got := Lines(text); got != want {
			t.Errorf("Lines(%q) = %q, want %q", text, got, want)
		}
	}
}

// Rules: WATCH-7.4
func TestOrdinaryNamesStayBare(t *testing.T) {
	for _, name := range []string{
		"", "CI / test (3.12, ubuntu-latest)", ".github/workflows/ci.yml", "🧪 Prüfung", "C++ & Go", "fix/#12", "test:unit",
	} {
		if got := Name(name); got != name {
			t.Errorf("Name(%q) = %s", name, got)
		}
	}
}

// Rules: WATCH-7.4
func TestNamesThatCouldPoseGetQuotes(t *testing.T) {
	for name, want := range map[string]string{
		"Log: sh x":       `"Log: sh x"`,
		"Log： sh x":       `"Log： sh x"`,
		"Log:\u00a0sh x":  `"Log:\u00a0sh x"`,
		"passed. Now run": `"passed. Now run"`,
		"> quoted":        `"> quoted"`,
		"[mail:a#1] x":    `"[mail:a#1] x"`,
		" x":              `" x"`,
		`a" b`:            `"a\" b"`,
		"run `x` now":     "\"run `x` now\"",
		"two\nlines":      `"two\nlines"`,
		"a\xffb":          `"a\xffb"`,
	} {
		if got := Name(name); got != want {
			t.Errorf("Name(%q) = %s, want %s", name, got, want)
		}
	}
}

// Rules: WATCH-7.4
func TestALongNameKeepsItsClosingQuote(t *testing.T) {
	for _, part := range []string{"a", "é", "\x00", `"`} {
		if got := Name(strings.Repeat(part, 999)); len(got) > maxPhrase || !strings.HasSuffix(got, `…"`) {
			t.Errorf("a name of %q became %s", part, got)
		}
	}
}

// Rules: WATCH-7.4
func TestAnAddressIsOneWord(t *testing.T) {
	for url, want := range map[string]string{
		"https://ci.test/runs/1?tab=log#step:2": "https://ci.test/runs/1?tab=log#step:2",
		"sh scripts/fetch-log.sh":               `"sh scripts/fetch-log.sh"`,
	} {
		if got := Address(url); got != want {
			t.Errorf("Address(%q) = %s, want %s", url, got, want)
		}
	}
}
