package markdown

import (
	"html"
	"regexp"
	"strings"
)

// inlineRenderer renders the markup within a line: code, links, bold text and headings.
type inlineRenderer struct{ span, code, heading *regexp.Regexp }

func newInlineRenderer() inlineRenderer {
	const address = `https?://[\pL\pN][^\s<>()"'` + "`]*"
	const code = "``[^`]+``|`[^`]+`"
	return inlineRenderer{
		code:    regexp.MustCompile(code),
		heading: regexp.MustCompile(`^#{1,6} `),
		span: regexp.MustCompile(code + "|" + address + `|(?:^| )(?:!?\[[^\[\]]+\]\(` + address + `\)` +
			`|\*\*\pL[^*/\\]*[^\s*/\\]\*\*)|^\*\*\pL\*\*`),
	}
}

// inline returns the lines of a paragraph or a cell as HTML.
func (m inlineRenderer) inline(text string) string {
	lines := strings.Split(strings.TrimRight(text, " \t\n"), "\n")
	for i, line := range lines {
		line = m.cleanAroundCode(line)
		if hashes := m.heading.FindString(line); hashes != "" { // it may be a script's comment, so the hashes stay
			lines[i] = `<strong class="heading">` + dimmed(hashes) + m.spans(line[len(hashes):]) + "</strong>"
		} else {
			lines[i] = m.spans(line)
		}
	}
	return strings.Join(lines, "\n")
}

// cleanAroundCode applies cleanProse to the parts of a line that are not code.
func (m inlineRenderer) cleanAroundCode(line string) string {
	var b strings.Builder
	done := 0
	for _, at := range m.code.FindAllStringIndex(line, -1) {
		b.WriteString(cleanProse(line[done:at[0]]) + line[at[0]:at[1]])
		done = at[1]
	}
	return b.String() + cleanProse(line[done:])
}

func (m inlineRenderer) spans(line string) string {
	var b strings.Builder
	done := 0
	for _, at := range m.span.FindAllStringIndex(line, -1) {
		span := strings.TrimPrefix(line[at[0]:at[1]], " ")
		b.WriteString(verbatim(line[done : at[1]-len(span)]))
		switch done = at[1]; span[0] {
		case '`': // the backticks stay, because they mean something to a shell
			code := strings.Trim(span, "`")
			ticks := dimmed(span[:(len(span)-len(code))/2])
			b.WriteString("<code>" + ticks + verbatim(code) + ticks + "</code>")
		case '*':
			b.WriteString(m.bold(span, at[0] == 0, line[done:]))
		case '!', '[':
			label, address, _ := strings.Cut(strings.TrimPrefix(span, "!")[1:], "](")
			b.WriteString(link(strings.TrimSuffix(address, ")"), label))
		default:
			address := strings.TrimRight(span, ".,:;!?*")
			b.WriteString(link(address, address) + span[len(address):])
		}
	}
	return b.String() + verbatim(line[done:])
}

// bold renders a span such as **two words** in bold. The stars could be part of a glob pattern, so
// they stay visible unless the span reads as prose. For that, it must start the line or have
// several words, and be followed by a space or the end of the line, possibly after a punctuation
// mark. first says that the span starts the line, and rest is the text after it.
func (m inlineRenderer) bold(span string, first bool, rest string) string {
	words, stars := strings.Trim(span, "*"), dimmed("**")
	next := strings.TrimLeft(rest[:min(len(rest), 2)], ".,:;!?")
	readsAsProse := first || strings.Contains(words, " ")
	endsWord := next == "" && len(rest) < 2 || strings.HasPrefix(next, " ")
	if readsAsProse && endsWord {
		stars = ""
	}
	return "<strong>" + stars + m.spans(words) + stars + "</strong>"
}

func link(address, label string) string {
	return `<a href="` + html.EscapeString(address) + `" target="_blank" rel="noreferrer">` + verbatim(label) + "</a>"
}

// dimmed returns markup characters as HTML in a faint color.
func dimmed(text string) string { return "<i>" + verbatim(text) + "</i>" }
