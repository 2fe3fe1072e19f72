package markdown

import (
	"slices"
	"strings"

	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/text"
)

// Without these limits, parsing takes quadratic time for some texts.
const (
	maxLines     = 5000 // of a message
	maxListItems = 5000 // list items of a message
	maxIndent    = 64   // the column of a list marker, which bounds the nesting of lists
	maxCells     = 5000 // in all tables of a message
)

// tooComplex reports whether a message has too many lines or list items, or nests too deeply. It
// counts everything that looks like a list marker, without parsing.
func tooComplex(message string) bool {
	items := 0
	for line := range strings.Lines(message) {
		start := len(line) - len(strings.TrimLeft(line, " \t\r\n-+*0123456789.)"))
		markers, wordColumn := strings.ReplaceAll(line[:start], "\t", "    "), 0
		for i, c := range markers {
			switch {
			case c <= ' ' && i > 0 && strings.ContainsAny(markers[i-1:i], "-+*.)"):
				items++
				if wordColumn > maxIndent {
					return true
				}
				wordColumn = i + 1
			case c <= ' ':
				wordColumn = i + 1
			}
		}
	}

	return items > maxListItems || strings.Count(message, "\n") > maxLines
}

// cellLimit is a paragraph transformer that turns paragraphs into tables, as long as a message's
// tables have at most maxCells cells in total. Each row counts as if it were as wide as the widest.
type cellLimit struct{ cells int }

func (c *cellLimit) Transform(paragraph *ast.Paragraph, reader text.Reader, context parser.Context) {
	rows, columns := make([]string, paragraph.Lines().Len()), 0
	for i := range rows {
		line := paragraph.Lines().At(i)
		rows[i] = strings.TrimSpace(string(line.Value(reader.Source())))
		columns = max(columns, strings.Count(rows[i], "|"))
	}
	if cells := c.cells + columns*len(rows); columns > 0 && cells <= maxCells && isTable(rows) {
		c.cells = cells
		extension.NewTableParagraphTransformer().Transform(paragraph, reader, context)
	}
}

// isTable reports whether the lines of a paragraph end with a well-formed table. The test is
// strict, because rendering a command such as `ls | xargs rm` as a table would hide its pipe. Every
// row must begin and end with a pipe, have the same number of cells, and close its code spans
// within each cell.
func isTable(rows []string) bool {
	head := slices.IndexFunc(rows, func(row string) bool { return strings.Contains(row, "-") && strings.Trim(row, "|:- \t") == "" }) - 1
	if head < 0 {
		return false
	}
	return !slices.ContainsFunc(rows[head:], func(row string) bool {
		cells := strings.Split(strings.ReplaceAll(row, `\|`, "x"), "|")
		isFramed := cells[0] == "" && cells[len(cells)-1] == ""
		hasAllCells := len(cells) == strings.Count(rows[head+1], "|")+1
		splitsCode := slices.ContainsFunc(cells, func(cell string) bool { return strings.Count(cell, "`")%2 != 0 })
		return !isFramed || !hasAllCells || splitsCode
	})
}
