// Package markdown renders messages for the web page. A person approves what it shows, so every
// mark that could belong to a command or a path stays visible. HTML stays text, nothing is loaded,
// and links are http or https. Time and output grow linearly with the text (WEB-10).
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

// Render returns a message as HTML. What exceeds a limit is shown as it was written.
func Render(message string) template.HTML {
	message = normalize(message)
	source := []byte(message)
	var out strings.Builder
	if tooComplex(message) || newRenderer().Render(&out, source, newParser().Parse(text.NewReader(source))) != nil {
		return template.HTML("<pre>" + verbatim(message) + "</pre>")
	}
	return template.HTML(out.String())
}

// newParser returns a parser for the blocks of one message. It knows no HTML, and none of the
// blocks that would take a #, > or --- from a script. What is within a line is left to inline.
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

// inOrder gives the first part the highest priority.
func inOrder(parts ...any) (all []util.PrioritizedValue) {
	for i, part := range parts {
		all = append(all, util.Prioritized(part, i))
	}
	return all
}
