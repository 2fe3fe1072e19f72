package markdown

import (
	"bytes"
	"regexp"

	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/text"
)

// indented parses paragraphs whose lines keep their indentation.
type indented struct{ parser.BlockParser }

func (indented) Close(ast.Node, text.Reader, parser.Context) {}

// markedItems parses list items that keep their markers.
type markedItems struct{ parser.BlockParser }

func (m markedItems) Open(parent ast.Node, reader text.Reader, context parser.Context) (ast.Node, parser.State) {
	line, _ := reader.PeekLine()
	node, state := m.BlockParser.Open(parent, reader, context)
	if node != nil {
		line = bytes.TrimLeft(line, " \t")
		node.SetAttributeString("marker", string(line[:1+bytes.IndexAny(line, "-+*.)")]))
	}
	return node, state
}

// diffs parses a diff without fences.
type diffs struct{ start, goesOn *regexp.Regexp }

// diffAhead is how many bytes are read to tell a diff from a list.
const diffAhead = 1 << 10

func newDiffs() diffs {
	return diffs{
		start: regexp.MustCompile(`\A(diff -|@@+ -\d|(-.*\n)+\+|\+.*\n[-+])`),
		goesOn: regexp.MustCompile(`\A(\n[ +]|[-+ \t\\]|@@|diff -|index \w|(old|new|deleted) (file )?mode |(dis)?similarity index |` +
			`(rename|copy) (from|to) |Binary files )`),
	}
}

func ahead(reader text.Reader) []byte {
	_, line := reader.PeekLine()
	rest := reader.Source()[line.Start:]
	return rest[:min(len(rest), diffAhead)]
}

func (d diffs) Open(parent ast.Node, reader text.Reader, _ parser.Context) (ast.Node, parser.State) {
	if parent.Kind() != ast.KindDocument || !d.start.Match(ahead(reader)) {
		return nil, parser.NoChildren
	}
	node := ast.NewFencedCodeBlock(nil)
	node.SetAttributeString("diff", true)
	return node, takeLine(node, reader)
}

func (d diffs) Continue(node ast.Node, reader text.Reader, _ parser.Context) parser.State {
	if !d.goesOn.Match(ahead(reader)) {
		return parser.Close
	}
	return parser.Continue | takeLine(node, reader)
}

func takeLine(node ast.Node, reader text.Reader) parser.State {
	_, line := reader.PeekLine()
	node.Lines().Append(line)
	reader.AdvanceToEOL()
	return parser.NoChildren
}

func (diffs) Trigger() []byte                             { return []byte("d@-+") }
func (diffs) Close(ast.Node, text.Reader, parser.Context) {}
func (diffs) CanInterruptParagraph() bool                 { return true }
func (diffs) CanAcceptIndentedLine() bool                 { return false }
