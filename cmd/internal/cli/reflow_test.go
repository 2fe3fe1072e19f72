package cli

import (
	"strings"
	"testing"
)

// Rules: VIEW-5.4
func TestProseIsWrappedAndCodeIsNot(t *testing.T) {
	const code = "```sh\none two three four five six seven\n\n- eight\n```\n  tundish one  two three four five six\n"
	for text, want := range map[string]string{
		"short\nlines stay\n":                                      "short\nlines stay\n",
		"one two three four five six\nseven\n\nend\n":              "one two three four five\nsix seven\n\nend\n",
		"- one two three four five\n  six\n1. seven\n":             "- one two three four\n  five six\n1. seven\n",
		"Flags:\n  --as WHO   one two three four\n":                "Flags:\n  --as WHO   one two\n             three four\n",
		"  --a-very-long-flag   one two three\n":                   "  --a-very-long-flag\n        one two three\n",
		"| a | b |\n|---|---|\n| x \\| y | one two three four |\n": "- a: x | y\n  b: one two three four\n",
		code: code,
	} {
		if got := (Size{Columns: 24}).Reflow(text); got != want {
			t.Errorf("got\n%swant\n%s", got, want)
		}
		if got := (Size{}).Reflow(text); got != text {
			t.Errorf("a pipe gets\n%s", got)
		}
	}
}

// Rules: VIEW-5.3
func TestColumnsThatDoNotFitStandBelowTheirRow(t *testing.T) {
	table := Table{Head: []string{"A", "B", "NAME", "TRIES", "TEXT"}, Prose: []int{4}}
	row := []string{"a", "b", strings.Repeat("n", 30), "0", strings.Repeat("t", 30)}
	table.Rows = [][]string{row}
	widths := table.fitTo(20)
	want := "  name: " + row[2] + "\n  text: ttttttttttt…\n"
	if got := table.foldedCells(row, len(widths), Size{Columns: 20}); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
