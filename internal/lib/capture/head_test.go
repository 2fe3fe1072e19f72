package capture

import (
	"slices"
	"strings"
	"testing"
)

// Rules: SRC-7.4
func TestHeadShowsEscapedLinesAndNoPartOfASecret(t *testing.T) {
	t.Setenv("LIST_TOKEN", "invented-token")
	full := strings.Repeat("x", maxHeadBytes)
	for text, want := range map[string][]string{
		"":                            nil,
		"no field\r\n\n\turl\xff\x1b": {"no field", "    url\uFFFD\\u001b"},
		full:                          {full},
		full + full:                   {full, "(the rest is left out)"},
		full[5:] + "invented-token":   {withheld},
	} {
		head := NewHead()
		for chunk := range slices.Chunk([]byte(text), 7) {
			head.Write(chunk)
		}
		if got := head.Lines(); !slices.Equal(got, want) {
			t.Errorf("%.40q: got %.60q, want %.60q", text, got, want)
		}
	}
}
