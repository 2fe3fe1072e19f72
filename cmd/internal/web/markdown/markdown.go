// Package markdown renders messages as HTML for the web page. A user may approve a command on the
// basis of what the page shows, so every Markdown character that could be part of a command or a
// path stays visible. HTML in a message stays text, nothing is loaded, and links are http or https.
// Time and output grow linearly with the text (WEB-10).
//
// Start reading at Render in markdown.go. goldmark parses the blocks, and inline.go renders what is
// within a line.
package markdown

import (
	"html/template"
	"strings"

	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/renderer"
	"github.com/yuin/goldmark/renderer/html"
	"github.com/yuin/goldmark/text"
	"github.com/yuin/goldmark/util"
)

// Render returns a message as HTML. A message that exceeds the limits in limits.go is shown as
// plain text.
func Render(message string) template.HTML {
	message = normalize(message)
	source := []byte(message)
	var out strings.Builder
	if tooComplex(message) || newRenderer().Render(&out, source, newParser().Parse(text.NewReader(source))) != nil {
		return template.HTML("<pre>" + verbatim(message) + "</pre>")
	}
	return template.HTML(out.String())
}

// newParser returns a parser for the blocks of one message. It does not recognize HTML, headings,
// block quotes or horizontal rules, because rendering those would hide the #, > or --- of a script.
// Inline markup is left to inlineRenderer.
func newParser() parser.Parser {
	return parser.NewParser(
		parser.WithBlockParsers(inOrder(
			newDiffParser(), parser.NewListParser(), markedItems{parser.NewListItemParser()},
			parser.NewCodeBlockParser(), parser.NewFencedCodeBlockParser(), indentedParagraphs{parser.NewParagraphParser()},
		)...),
		parser.WithParagraphTransformers(inOrder(&cellLimit{})...),
	)
}

func newRenderer() renderer.Renderer {
	return renderer.NewRenderer(renderer.WithNodeRenderers(inOrder(
		nodeRenderer{newInlineRenderer()},
		extension.NewTableHTMLRenderer(extension.WithTableCellAlignMethod(extension.TableCellAlignAttribute)), // SEC-4 forbids style=
		html.NewRenderer(),
	)...))
}

// inOrder assigns priorities to goldmark's components, the highest to the first.
func inOrder(parts ...any) (all []util.PrioritizedValue) {
	for i, part := range parts {
		all = append(all, util.Prioritized(part, i))
	}
	return all
}
