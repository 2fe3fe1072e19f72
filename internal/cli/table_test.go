package cli

import (
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"pgregory.net/rapid"
)

// A table keeps to the width of the terminal as long as its columns can be
// cut, its columns stand under each other, and nothing is cut that fits.
// Rules: VIEW-5.1, VIEW-5.3
func TestTableFitsTheTerminal(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		columns := rapid.IntRange(1, 8).Draw(t, "columns")
		row := rapid.SliceOfN(rapid.StringMatching(`[a-zäß ]{0,40}`), columns, columns)
		made := Table{Head: row.Draw(t, "head"), Rows: rapid.SliceOfN(row, 1, 5).Draw(t, "rows"), UncutColumns: rapid.IntRange(0, columns).Draw(t, "whole")}
		if rapid.Bool().Draw(t, "two heads") {
			made.Brief = rapid.SliceOfN(rapid.StringMatching(`[A-Z]{1,8}`), columns, columns).Draw(t, "brief")
		}
		width := rapid.IntRange(1, 200).Draw(t, "width")
		long := made.widths()
		made, widths := made.fitTo(width)
		total := sum(widths) + columnGap*(columns-1)
		whole := made.widths()
		if fits := sum(long)+columnGap*(columns-1) <= width; len(made.Brief) > 0 && fits == slices.Equal(made.Head, made.Brief) && !slices.Equal(long, whole) {
			t.Fatalf("the head is %v, and the whole one fits: %t", made.Head, fits)
		}
		if slices.Equal(made.Head, made.Brief) && strings.ContainsRune(formatRow(made.Head, widths), '…') {
			t.Fatalf("brief heads are cut: %s", formatRow(made.Head, widths))
		}
		if total > width && slices.Max(append(widths[made.UncutColumns:], 0)) > minColumnWidth {
			t.Fatalf("a line of %d characters for %d: %v", total, width, widths)
		}
		if !slices.Equal(whole[:made.UncutColumns], widths[:made.UncutColumns]) {
			t.Fatalf("of %v, %d are Whole: %v", whole, made.UncutColumns, widths)
		}
		if sum(whole)+columnGap*(columns-1) <= width && !slices.Equal(whole, widths) {
			t.Fatalf("columns of %v, which fit into %d, are cut to %v", whole, width, widths)
		}
		for _, row := range made.Rows {
			text := formatRow(row, widths)
			if n := utf8.RuneCountInString(text); n > total {
				t.Fatalf("%d characters, more than %d: %q", n, total, text)
			}
			at := 0
			for i, cell := range row {
				if utf8.RuneCountInString(cell) > widths[i] {
					cell = truncateCells(cell, widths[i]-1) + "…"
				}
				if rest := strings.TrimPrefix(text, truncateCells(text, at)); !strings.HasPrefix(rest, strings.TrimRight(cell, " ")) {
					t.Fatalf("column %d is not %q in %q", i, cell, text)
				}
				at += widths[i] + columnGap
			}
		}
	})
}

func sum(numbers []int) (total int) {
	for _, n := range numbers {
		total += n
	}
	return total
}

// Rules: SEE-4.15
func TestColumnsStayAlignedWithWideCharacters(t *testing.T) {
	for cell, want := range map[string]string{
		"日本":                         "日本    x",
		"日本語です":                      "日本…   x",
		"e\u0301":                    "e\u0301       x",
		"\u0645\u200c\u0631":         "\u0645\u200c\u0631      x",
		"\U0001f9d1\u200d\U0001f4bb": "\U0001f9d1\u200d\U0001f4bb      x",
		"\u2705\u2713":               "\u2705\u2713     x",
		"\u2764\ufe0f":               "\u2764\ufe0f      x",
	} {
		if got := formatRow([]string{cell, "x"}, []int{6, 1}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
