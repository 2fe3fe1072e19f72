package cli

import (
	"cmp"
	"slices"
	"strings"
)

// Table is a list for a person at a terminal. Its columns are fitted to the terminal's width
// (VIEW-5). Commands print plain lines instead when a program reads the output.
type Table struct {
	Head  []string // the column headings; may be empty
	Rows  [][]string
	Notes [][]string // further lines below each row, which are wrapped and never cut; may be empty
	Prose []int      // the indexes of the columns that may be cut; names, numbers and headings never are
}

// These sizes are in columns of the terminal.
const (
	fallbackWidth   = 80
	minProseWidth   = 16 // rather than cut a text to less, a table moves it below its row
	minOneLineWidth = 8  // the same for a table whose rows must stay one line
	columnGap       = 2
)

// minColumnsInRow is how many columns stay in their row, even if the terminal must then break it.
const minColumnsInRow = 2

// PrintTable prints a table, or nothing if it has no rows. The caller must have escaped its texts.
func (env *Env) PrintTable(t Table) { env.Print("%s", env.TableText(t)) }

// TableText returns what PrintTable prints. The last columns move below their rows if they do not fit.
func (env *Env) TableText(t Table) string {
	if len(t.Rows) == 0 {
		return ""
	}

	size := env.tableSize()
	widths := t.fitTo(size.Columns)
	var b strings.Builder
	if len(t.Head) > 0 {
		b.WriteString(env.Bold(formatRow(t.Head[:len(widths)], widths)) + "\n")
	}

	for i, row := range t.Rows {
		b.WriteString(formatRow(row[:min(len(row), len(widths))], widths) + "\n")
		b.WriteString(t.foldedCells(row, len(widths), size))
		if i < len(t.Notes) {
			for _, note := range t.Notes[i] {
				b.WriteString(size.Wrap("  ", note))
			}
		}
	}
	return b.String()
}

func (env *Env) tableSize() Size {
	return Size{Columns: cmp.Or(env.ScreenSize().Columns, fallbackWidth)}
}

// foldedCells returns the cells of a row from the index first on as indented lines, each after its
// heading. It leaves out those that are empty or 0.
func (t Table) foldedCells(row []string, first int, size Size) string {
	const indent = "  "
	var lines []string
	for i := first; i < len(row); i++ {
		if row[i] == "" || row[i] == "0" {
			continue
		}

		cell := strings.ToLower(t.Head[i]) + ": " + row[i]
		if slices.Contains(t.Prose, i) {
			cell = cutTo(cell, max(size.Columns-len(indent), minProseWidth))
		}
		if last := len(lines) - 1; last >= 0 && cellsOf(lines[last]+"; "+cell) <= size.Columns {
			lines[last] += "; " + cell
		} else {
			lines = append(lines, indent+cell)
		}
	}

	if len(lines) == 0 {
		return ""
	}
	return strings.Join(lines, "\n") + "\n"
}

const boldOn, boldOff = "\x1b[1m", "\x1b[0m"

// Bold returns a text in bold if the terminal can show it.
func (env *Env) Bold(text string) string {
	if !env.Colours() {
		return text
	}
	return boldOn + text + boldOff
}

// fitTo returns the widths of as many of the leading columns as fit into maxWidth. A table without
// headings keeps all its columns.
func (t Table) fitTo(maxWidth int) []int {
	whole := t.widths()
	for n := len(whole); ; n-- {
		widths := t.narrowed(whole[:n], maxWidth, minProseWidth)
		if lineWidth(widths) <= maxWidth || n <= minColumnsInRow || len(t.Head) == 0 {
			return widths
		}
	}
}

// narrowed returns widths after narrowing the widest columns of prose, down to least, until a line fits
// into maxWidth.
func (t Table) narrowed(widths []int, maxWidth, least int) []int {
	widths = slices.Clone(widths)
	for total := lineWidth(widths); total > maxWidth; total-- {
		widest := -1
		for _, i := range t.Prose {
			canShrink := i < len(widths) && widths[i] > least && (i >= len(t.Head) || widths[i] > cellsOf(t.Head[i]))
			if canShrink && (widest < 0 || widths[i] > widths[widest]) {
				widest = i
			}
		}
		if widest < 0 {
			break
		}
		widths[widest]--
	}
	return widths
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

// cutTo returns a text that takes at most width columns, and ends with an ellipsis if it was longer.
func cutTo(text string, width int) string {
	if cellsOf(text) <= width {
		return text
	}
	return truncateCells(text, width-1) + "…"
}

// formatRow returns a row with each cell cut or padded to its column's width.
func formatRow(row []string, widths []int) string {
	var b strings.Builder
	for i, text := range row {
		text = cutTo(text, widths[i])
		b.WriteString(text)
		if i < len(row)-1 {
			b.WriteString(strings.Repeat(" ", widths[i]-cellsOf(text)+columnGap))
		}
	}
	return strings.TrimRight(b.String(), " ")
}
