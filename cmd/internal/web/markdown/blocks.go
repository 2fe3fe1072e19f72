package markdown

import (
	"bytes"
	"regexp"

	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/text"
)

// indentedParagraphs is a paragraph parser that keeps the indentation of lines. It does so by
// skipping goldmark's Close, which trims them.
type indentedParagraphs struct{ parser.BlockParser }

func (indentedParagraphs) Close(ast.Node, text.Reader, parser.Context) {}

// markedItems is a list item parser that stores each item's marker in the attribute "marker".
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

// diffParser parses a diff that has no code fence around it, as a code block.
type diffParser struct{ start, continuation *regexp.Regexp }

// diffAhead is how many bytes of lookahead are used to distinguish a diff from a list.
const diffAhead = 1 << 10

func newDiffParser() diffParser {
	return diffParser{
		start: regexp.MustCompile(`\A(diff -|@@+ -\d|(-.*\n)+\+|\+.*\n[-+])`),
		continuation: regexp.MustCompile(`\A(\n[ +]|[-+ \t\\]|@@|diff -|index \w|(old|new|deleted) (file )?mode |(dis)?similarity index |` +
			`(rename|copy) (from|to) |Binary files )`),
	}
}

func peekAhead(reader text.Reader) []byte {
	_, line := reader.PeekLine()
	rest := reader.Source()[line.Start:]
	return rest[:min(len(rest), diffAhead)]
}

func (d diffParser) Open(parent ast.Node, reader text.Reader, _ parser.Context) (ast.Node, parser.State) {
	if parent.Kind() != ast.KindDocument || !d.start.Match(peekAhead(reader)) {
		return nil, parser.NoChildren
	}
	node := ast.NewFencedCodeBlock(nil)
	node.SetAttributeString("diff", true)
	return node, takeLine(node, reader)
}

func (d diffParser) Continue(node ast.Node, reader text.Reader, _ parser.Context) parser.State {
	if !d.continuation.Match(peekAhead(reader)) {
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

func (diffParser) Trigger() []byte                             { return []byte("d@-+") }
func (diffParser) Close(ast.Node, text.Reader, parser.Context) {}
func (diffParser) CanInterruptParagraph() bool                 { return true }
func (diffParser) CanAcceptIndentedLine() bool                 { return false }
