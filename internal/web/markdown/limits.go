package markdown

import (
	"bytes"
	"math"
	"strings"

	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/text"
)

// Without these limits, parsing takes quadratic time for some texts.
const (
	maxLines  = 5000 // of a message
	maxBlocks = 5000 // list items and quoted lines of a message
	maxIndent = 64   // columns before such a block, which bounds their nesting
	maxMarks  = 200  // inline marks in a paragraph, heading or cell
	maxCells  = 5000 // in all tables of a message
	maxPipes  = 200  // escaped ones in those cells
)

// tooComplex reports whether a message has too many lines or blocks, or nests too deeply. It
// takes for a block whatever looks like the marker of one.
func tooComplex(message string) bool {
	blocks := 0
	for line := range strings.Lines(message) {
		start := len(line) - len(strings.TrimLeft(line, " \t\r\n>-+*0123456789.)"))
		markers, word := strings.ReplaceAll(line[:start], "\t", "    "), 0
		for i, c := range markers {
			switch {
			case c == '>', c <= ' ' && i > 0 && strings.ContainsAny(markers[i-1:i], "-+*.)"):
				if blocks++; word > maxIndent {
					return true
				}
				word = i + 1
			case c <= ' ':
				word = i + 1
			}
		}
	}
	return blocks > maxBlocks || strings.Count(message, "\n") > maxLines
}

// markLimit is the first inline parser. After maxMarks, it takes the rest of a block as text.
type markLimit struct {
	block ast.Node
	marks int
}

func (*markLimit) Trigger() []byte { return []byte("`![]<*_~(") }

func (m *markLimit) Parse(block ast.Node, reader text.Reader, _ parser.Context) ast.Node {
	if block != m.block {
		m.block, m.marks = block, 0
	}
	if m.marks++; m.marks <= maxMarks {
		return nil
	}
	line, segment := reader.PeekLine()
	size := len(bytes.TrimSuffix(line, []byte("\n")))
	reader.Advance(size)
	return ast.NewRawTextSegment(segment.WithStop(segment.Start + size))
}

// cellLimit finds tables while they stay within maxCells and maxPipes. Short rows count as full ones.
type cellLimit struct{ cells, pipes int }

func (c *cellLimit) Transform(paragraph *ast.Paragraph, reader text.Reader, context parser.Context) {
	rows, columns, pipes := make([]string, paragraph.Lines().Len()), 0, c.pipes
	for i := range rows {
		line := paragraph.Lines().At(i)
		rows[i] = string(line.Value(reader.Source()))
		columns, pipes = max(columns, strings.Count(rows[i], "|")), pipes+strings.Count(rows[i], `\|`)
	}
	if cells := c.cells + columns*len(rows); columns > 0 && cells <= maxCells && pipes <= maxPipes && !overflows(rows) {
		c.cells, c.pipes = cells, pipes
		extension.NewTableParagraphTransformer().Transform(paragraph, reader, context)
	}
}

// overflows reports whether a row has more cells than a delimiter row above it. A table would drop
// them, and with them the rest of a command such as `ls | xargs rm`.
func overflows(rows []string) bool {
	columns := math.MaxInt
	for _, row := range rows {
		row = strings.TrimSuffix(strings.TrimPrefix(strings.TrimSpace(row), "|"), "|")
		cells := 1 + strings.Count(row, "|") - strings.Count(row, `\|`)
		if cells > columns {
			return true
		}
		if strings.Contains(row, "-") && strings.Trim(row, "|:- \t") == "" {
			columns = cells
		}
	}
	return false
}
