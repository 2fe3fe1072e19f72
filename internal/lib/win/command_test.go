package win

import (
	"slices"
	"testing"
)

// Rules: WIN-4.1
func TestDoubleQuotesJoinWords(t *testing.T) {
	for text, want := range map[string][]string{
		`  send  --now `:                     {"send", "--now"},
		`"C:\Program Files\send.exe"`:        {`C:\Program Files\send.exe`},
		`py "C:\Zoë Lin\a.py"  "" "C:\b c\"`: {"py", `C:\Zoë Lin\a.py`, "", `C:\b c\`},
		`send {"a":"b c"}`:                   {"send", `{"a":"b`, `c"}`},
		`send "not closed`:                   {"send", `"not`, "closed"},
		`"`:                                  {`"`},
		` `:                                  nil,
	} {
		if got := SplitCommand(text, true); !slices.Equal(got, want) {
			t.Errorf("%s is split into %q, want %q", text, got, want)
		}
	}
}
