package markdown

import (
	"fmt"
	"strings"

	"github.com/yuin/goldmark/ast"
	tables "github.com/yuin/goldmark/extension/ast"
	"github.com/yuin/goldmark/renderer"
	"github.com/yuin/goldmark/util"
)

// nodeRenderer renders the nodes that the page shows differently from goldmark.
type nodeRenderer struct{ inlineRenderer }

func (n nodeRenderer) RegisterFuncs(r renderer.NodeRendererFuncRegisterer) {
	for _, kind := range []ast.NodeKind{ast.KindText, ast.KindTextBlock, ast.KindListItem, ast.KindCodeBlock, ast.KindFencedCodeBlock, tables.KindTable} {
		r.Register(kind, func(w util.BufWriter, source []byte, node ast.Node, entering bool) (ast.WalkStatus, error) {
			_, err := w.WriteString(n.html(node, source, entering))
			return ast.WalkContinue, err
		})
	}
}

// html returns the HTML that precedes a node's children if before is set, and otherwise the HTML
// that follows them.
func (n nodeRenderer) html(node ast.Node, source []byte, before bool) string {
	switch node := node.(type) {
	case *ast.Text: // render the whole block from its source at the first text node, because goldmark drops backslashes
		if before && node.PreviousSibling() == nil {
			return n.inline(string(node.Parent().Lines().Value(source)))
		}
	case *ast.TextBlock: // of a list item
		if before {
			return "<p>"
		}
		return "</p>"
	case *ast.ListItem:
		if marker, _ := node.AttributeString("marker"); before {
			return fmt.Sprintf(`<li><span class="marker">%s </span>`, marker)
		}
		return "</li>\n"
	case *ast.CodeBlock:
		if before {
			return "<pre><code>" + verbatim(string(node.Lines().Value(source))) + "</code></pre>\n"
		}
	case *ast.FencedCodeBlock:
		if before {
			return "<pre><code>" + fenceInfo(node, source) + codeHTML(node, source) + "</code></pre>\n"
		}
	default:
		if before {
			return `<table tabindex="0">` // so that the keyboard can scroll a wide table
		}
		return "</table>\n"
	}
	return ""
}

// fenceInfo returns the text after an opening fence as HTML, or "" if it is only a language.
func fenceInfo(block *ast.FencedCodeBlock, source []byte) string {
	if block.Info == nil || block.Info.Segment.Len() == len(block.Language(source)) {
		return ""
	}
	return dimmed(string(block.Info.Value(source))) + "\n"
}

// codeHTML returns the content of a code block as HTML. In a diff, it highlights the changed lines.
func codeHTML(block *ast.FencedCodeBlock, source []byte) string {
	text, language := string(block.Lines().Value(source)), string(block.Language(source))
	_, isUnfencedDiff := block.AttributeString("diff")
	isDeclaredDiff := language == "diff" || language == "patch"
	looksLikeDiff := strings.HasPrefix(text, "diff -") || strings.Contains("\n"+text, "\n@@ -")
	if !isUnfencedDiff && !isDeclaredDiff && !looksLikeDiff {
		return verbatim(text)
	}

	var b strings.Builder
	for line := range strings.Lines(verbatim(text)) {
		switch {
		case strings.HasPrefix(line, "@@"), strings.HasPrefix(line, "+++ "), strings.HasPrefix(line, "--- "):
			line = `<span class="soft">` + line + "</span>"
		case line[0] == '+':
			line = "<ins>" + line + "</ins>"
		case line[0] == '-':
			line = "<del>" + line + "</del>"
		}
		b.WriteString(line)
	}
	return b.String()
}
