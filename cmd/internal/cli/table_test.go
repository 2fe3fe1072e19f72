package cli

import (
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"pgregory.net/rapid"
)

// A table keeps to the width of the terminal, its columns stand under each other, and only prose that does
// not fit is cut.
// Rules: VIEW-5.1, VIEW-5.3
func TestTableFitsTheTerminal(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		columns := rapid.IntRange(1, 8).Draw(t, "columns")
		row := rapid.SliceOfN(rapid.StringMatching(`[a-zäß ]{0,40}`), columns, columns)
		made := Table{Head: row.Draw(t, "head"), Rows: rapid.SliceOfN(row, 1, 5).Draw(t, "rows"), Prose: rapid.SliceOf(rapid.IntRange(0, columns-1)).Draw(t, "prose")}
		width := rapid.IntRange(1, 200).Draw(t, "width")
		whole, widths := made.widths(), made.fitTo(width)
		total := sum(widths) + columnGap*(len(widths)-1)
		if total > width && len(widths) > minColumnsInRow {
			t.Fatalf("a line of %d characters for %d: %v", total, width, widths)
		}
		for i := range widths {
			if widths[i] < cellsOf(made.Head[i]) || widths[i] < whole[i] && !slices.Contains(made.Prose, i) {
				t.Fatalf("column %d of %v is cut: %v", i, whole, widths)
			}
		}
		if sum(whole)+columnGap*(columns-1) <= width && !slices.Equal(whole, widths) {
			t.Fatalf("columns of %v, which fit into %d, are cut to %v", whole, width, widths)
		}
		for _, row := range made.Rows {
			row = row[:len(widths)]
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
		"\U0001f44d\U0001f3fd":       "\U0001f44d\U0001f3fd      x",
		"a\U0001f3fd":                "a\U0001f3fd     x",
		"\u2705\u2713":               "\u2705\u2713     x",
		"\U0001f195\u2b1c":           "\U0001f195\u2b1c    x",
		"\U0001f5d1\ufe0f":           "\U0001f5d1\ufe0f      x",
		"\uff21\uff71":               "\uff21\uff71     x",
		"\u2764\ufe0f":               "\u2764\ufe0f      x",
	} {
		if got := formatRow([]string{cell, "x"}, []int{6, 1}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
