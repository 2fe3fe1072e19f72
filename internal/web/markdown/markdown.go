// Package markdown renders messages for the web page. HTML stays text, nothing is loaded, and
// links are http or https. Time and output grow linearly with the text (WEB-10).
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

	"github.com/tundish-go/tundish/domain/inbox"
)

// Render returns a message as HTML. What exceeds a limit is shown as it was written.
func Render(message string) template.HTML {
	message = inbox.Strip(message)
	source := []byte(message)
	var out strings.Builder
	if tooComplex(message) || newRenderer().Render(&out, source, newParser().Parse(text.NewReader(source))) != nil {
		return template.HTML("<pre>" + template.HTMLEscapeString(message) + "</pre>")
	}
	return template.HTML(inbox.Strip(out.String())) // an entity may have become a hidden character
}

// newParser returns a parser for one message. It knows no HTML. Nor does it know link
// definitions, which hide text and can repeat a long address without end.
func newParser() parser.Parser {
	return parser.NewParser(
		parser.WithBlockParsers(inOrder(
			parser.NewSetextHeadingParser(), parser.NewThematicBreakParser(), parser.NewListParser(), parser.NewListItemParser(),
			parser.NewCodeBlockParser(), parser.NewATXHeadingParser(), parser.NewFencedCodeBlockParser(), parser.NewBlockquoteParser(),
			parser.NewParagraphParser(),
		)...),
		parser.WithInlineParsers(inOrder(
			&markLimit{}, parser.NewCodeSpanParser(), parser.NewLinkParser(), parser.NewAutoLinkParser(), parser.NewEmphasisParser(),
			extension.NewLinkifyParser(),
		)...),
		parser.WithParagraphTransformers(inOrder(&cellLimit{})...),
		parser.WithASTTransformers(inOrder(extension.NewTableASTTransformer())...),
	)
}

func newRenderer() renderer.Renderer {
	return renderer.NewRenderer(renderer.WithNodeRenderers(inOrder(
		nodes{},
		extension.NewTableHTMLRenderer(extension.WithTableCellAlignMethod(extension.TableCellAlignAttribute)), // SEC-4 forbids style=
		html.NewRenderer(html.WithHardWraps()),
	)...))
}

// inOrder gives the first part the highest priority.
func inOrder(parts ...any) (all []util.PrioritizedValue) {
	for i, part := range parts {
		all = append(all, util.Prioritized(part, i))
	}
	return all
}
