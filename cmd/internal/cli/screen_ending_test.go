package cli

import (
	"strings"
	"testing"
)

// Rules: SEE-6.2
func TestLineEndingIsOneHarmlessRow(t *testing.T) {
	size := Size{Columns: 40}
	for _, text := range []string{"a\r\nb", "\x1b[2J\x1b]0;title\a\u009b\u202e", strings.Repeat("word ", 1<<18), strings.Repeat("語", 99)} {
		line := size.LineEnding("> ", text+" Keep it?")
		if size.rowsOf(line) != 1 || strings.ContainsAny(line, "\x1b\a\r\u009b\u202e") || !strings.HasSuffix(line, "Keep it?\n") {
			t.Errorf("%.20q is shown as %q", text, line)
		}
	}
}

func TestCheckMarksOfAgentsTakeTwoColumns(t *testing.T) {
	if got := cellsOf("✅❌ …→°"); got != 8 {
		t.Errorf("got %d columns, want 8", got)
	}
}
