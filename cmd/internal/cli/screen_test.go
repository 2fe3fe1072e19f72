package cli

import (
	"fmt"
	"strings"
	"testing"
)

// Rules: SEE-1.2
func TestAReportKeepsItsMostImportantRowsOnTheScreen(t *testing.T) {
	needs, work := Section{Head: "NEEDS YOU\n", IsUrgent: true}, Section{Head: "AGENT\n", Foot: "foot\n"}
	for i := range 100 {
		needs.Entries = append(needs.Entries, Entry{Text: fmt.Sprintf("need %d %s\n    command\n", i, strings.Repeat("x", 80))})
		work.Entries = append(work.Entries, Entry{Text: fmt.Sprintf("row %d\n", i), Rank: min(1, 99-i)})
	}
	size := Size{Columns: 80, Rows: 24}
	text, dropped := size.Fit([]Section{needs, {Head: "EMPTY\n"}, work}, "with --all")
	if rows := size.rowsOf(text); dropped == nil || rows > 23 || rows < 21 || strings.Contains(text, "EMPTY") {
		t.Errorf("it takes %d rows:\n%s", rows, text)
	}
	for _, part := range []string{"NEEDS YOU\nneed 0 ", "need 3 ", "… 96 more with --all\n\nAGENT\nrow 0\n", "row 99\n… ", "foot\n"} {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing in:\n%s", part, text)
		}
	}
	if text, dropped := (Size{}).Fit([]Section{needs, work}, ""); dropped != nil || !strings.Contains(text, "need 99 ") {
		t.Error("entries are left out although the size is unknown")
	}
}

func TestWrappingBreaksOnlyAtSpaces(t *testing.T) {
	if got, want := (Size{Columns: 10}).Wrap("  ", "one two three averylongword"), "  one two\n  three\n  averylongword\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
