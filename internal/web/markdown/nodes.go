package markdown

import (
	"html"
	"net/url"
	"strings"

	"github.com/yuin/goldmark/ast"
	tables "github.com/yuin/goldmark/extension/ast"
	"github.com/yuin/goldmark/renderer"
	"github.com/yuin/goldmark/util"
)

// nodes renders what the page shows differently from goldmark.
type nodes struct{}

func (nodes) RegisterFuncs(r renderer.NodeRendererFuncRegisterer) {
	for _, kind := range []ast.NodeKind{ast.KindHeading, ast.KindLink, ast.KindImage, ast.KindAutoLink, ast.KindFencedCodeBlock, tables.KindTable} {
		r.Register(kind, func(w util.BufWriter, source []byte, node ast.Node, entering bool) (ast.WalkStatus, error) {
			text, after := around(node, source)
			if !entering {
				text = after
			}
			_, err := w.WriteString(text)
			return ast.WalkContinue, err
		})
	}
}

// around returns the HTML before and after the children of a node.
func around(node ast.Node, source []byte) (before, after string) {
	switch n := node.(type) {
	case *ast.Heading: // it is no part of the page's outline
		return `<p class="heading">`, "</p>\n"
	case *ast.Link:
		before, after = link(n.Destination, n.HasChildren())
		return before, after + title(n.Title)
	case *ast.Image:
		before, after = link(n.Destination, n.HasChildren())
		return before, after + title(n.Title)
	case *ast.AutoLink:
		return link(n.Label(source), false)
	case *ast.FencedCodeBlock:
		return "<pre><code>" + info(n, source) + code(string(n.Lines().Value(source)), string(n.Language(source))), "</code></pre>\n"
	default: // keys can scroll a wide table
		return `<table tabindex="0">`, "</table>\n"
	}
}

// link shows an address as text unless it is http or https.
func link(address []byte, labeled bool) (before, after string) {
	shown, target := html.EscapeString(string(address)), string(util.URLEscape(address, true))
	if u, err := url.Parse(target); err == nil && u.Host != "" && (u.Scheme == "http" || u.Scheme == "https") {
		before, after = `<a href="`+html.EscapeString(target)+`" target="_blank" rel="noreferrer">`, "</a>"
	} else if labeled {
		after = " (" + shown + ")"
	}
	if !labeled {
		before += shown
	}
	return before, after
}

func title(text []byte) string {
	if len(text) == 0 {
		return ""
	}
	return " (" + html.EscapeString(string(text)) + ")"
}

// info shows what follows an opening fence, if that is more than a language.
func info(block *ast.FencedCodeBlock, source []byte) string {
	if block.Info == nil || block.Info.Segment.Len() == len(block.Language(source)) {
		return ""
	}
	return `<span class="soft">` + html.EscapeString(string(block.Info.Value(source))) + "</span>\n"
}

// code marks the changed lines of a diff.
func code(text, language string) string {
	if language != "diff" && language != "patch" && !strings.HasPrefix(text, "diff --git ") {
		return html.EscapeString(text)
	}
	var b strings.Builder
	for line := range strings.Lines(html.EscapeString(text)) {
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
