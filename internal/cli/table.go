package cli

import (
	"cmp"
	"slices"
	"strings"
)

// Table is a list for a person at a terminal. Its columns are fitted to the terminal's width
// (VIEW-5). Commands print plain lines instead when a program reads the output.
type Table struct {
	Head         []string // the column headings; may be empty
	Brief        []string // shorter headings, used if the table is too wide; may be empty
	Rows         [][]string
	Notes        []string // an extra line below each row, which is never cut; may be empty
	UncutColumns int      // how many of the leading columns are never cut
	Uncut        []int    // the indexes of further columns that are never cut
}

// These sizes are in columns of the terminal.
const (
	fallbackWidth  = 80
	minColumnWidth = 8 // no column is cut to less than this
	columnGap      = 2
)

// Tabular reports whether lists should be printed as tables, because a person reads them.
func (env *Env) Tabular() bool { return !env.JSON && IsTerminal(env.Stdout) }

// PrintTable prints a table, or nothing if it has no rows. The caller must have escaped its texts.
func (env *Env) PrintTable(t Table) { env.Print("%s", env.TableText(t)) }

// TableText returns what PrintTable prints.
func (env *Env) TableText(t Table) string {
	if len(t.Rows) == 0 {
		return ""
	}
	t, widths := t.fitTo(cmp.Or(env.ScreenSize().Columns, fallbackWidth))
	var b strings.Builder
	if len(t.Head) > 0 {
		b.WriteString(env.Bold(formatRow(t.Head, widths)) + "\n")
	}
	for i, row := range t.Rows {
		b.WriteString(formatRow(row, widths) + "\n")
		if i < len(t.Notes) && t.Notes[i] != "" {
			b.WriteString("  " + t.Notes[i] + "\n")
		}
	}
	return b.String()
}

const boldOn, boldOff = "\x1b[1m", "\x1b[0m"

// Bold returns a text in bold if the terminal can show it.
func (env *Env) Bold(text string) string {
	if !env.Colours() {
		return text
	}
	return boldOn + text + boldOff
}

// Colours reports whether the environment allows escape sequences for styles.
func (env *Env) Colours() bool {
	kind := env.Getenv("TERM")
	return env.Getenv("NO_COLOR") == "" && kind != "" && kind != "dumb"
}

// fitTo returns the table to print and the widths of its columns. If the table is wider than
// maxWidth, fitTo first switches to the headings in Brief, and then narrows the widest columns.
func (t Table) fitTo(maxWidth int) (Table, []int) {
	widths := t.widths()
	if len(t.Brief) > 0 && lineWidth(widths) > maxWidth {
		t.Head = t.Brief
		widths = t.widths()
	}
	for total := lineWidth(widths); total > maxWidth; total-- {
		widest := -1
		for i, w := range widths {
			canShrink := i >= t.UncutColumns && !slices.Contains(t.Uncut, i) && w > minColumnWidth
			if canShrink && (widest < 0 || w > widths[widest]) {
				widest = i
			}
		}
		if widest < 0 {
			break
		}
		widths[widest]--
	}
	return t, widths
}

// widths returns the widths of the columns if nothing is cut.
func (t Table) widths() []int {
	var widths []int
	for _, row := range append([][]string{t.Head}, t.Rows...) {
		for i, text := range row {
			if i == len(widths) {
				widths = append(widths, 0)
			}
			widths[i] = max(widths[i], cellsOf(text))
		}
	}
	return widths
}

func lineWidth(widths []int) int {
	total := columnGap * (len(widths) - 1)
	for _, w := range widths {
		total += w
	}
	return total
}

// formatRow returns a row with each cell cut or padded to its column's width.
func formatRow(row []string, widths []int) string {
	var b strings.Builder
	for i, text := range row {
		if cellsOf(text) > widths[i] {
			text = truncateCells(text, widths[i]-1) + "…"
		}
		b.WriteString(text)
		if i < len(row)-1 {
			b.WriteString(strings.Repeat(" ", widths[i]-cellsOf(text)+columnGap))
		}
	}
	return strings.TrimRight(b.String(), " ")
}
