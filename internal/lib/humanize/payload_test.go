package humanize

import (
	"strings"
	"testing"
)

// Rules: ASK-3.3
func TestPayloadShowsAStringAsItsText(t *testing.T) {
	for payload, want := range map[string]string{
		`"say \"hi\" in C:\\temp"`: `say "hi" in C:\temp`,
		` "two\nlines" `:           "two lines",
		`"\u001b[31m"`:             `\u001b[31m`,
		`" "`:                      `" "`,
		`{"a":"b"}`:                `{"a":"b"}`,
	} {
		if got := Payload([]byte(payload)); got != want {
			t.Errorf("%s: got %s, want %s", payload, got, want)
		}
	}
}

func TestLongStringIsCutWhereverItsEscapesLie(t *testing.T) {
	for shift := range 7 {
		payload := `"` + strings.Repeat("A", shift) + strings.Repeat(`\u0041`, 100) + `"`
		if got := PayloadText([]byte(payload), 10); got != "AAAAAAAAAA" {
			t.Errorf("shift %d: %q", shift, got)
		}
	}
}
