package forge

import (
	"regexp"
	"strings"
)

// foldMark begins the text that replaces a collapsed <details> element, which is called a fold
// here.
const foldMark = "[folded: "

// markupPattern matches the Markdown and HTML that GitHub's page does not show literally. Its first
// line matches code, so that markup within code is left alone.
const markupPattern = "(?ms)^[ >]*````.*?^[ >]*````|^[ >]*```.*?^[ >]*```|``[^\n]+?``|`[^`\n]+`" +
	`|<!--.*?-->|^<!--.*|^\[[^\]\n]+\]: #[^\n]*` +
	`|!\[(?P<image>[^\]\n]*)\]\([^)\n]*\)|\]\(http[^)\s]{120,}\)` + // apps encode their own state in links this long
	`|<details[^>]*>(?:\s*<summary[^>]*>(?P<title>.*?)</summary>)?` +
	`|</?(?:details|a|b|blockquote|br|code|div|em|h\d|hr|i|img|li|p|picture|source|span|strong|su[bp]|t[dhr]|table|tbody|thead|ul)(?:\s[^<>]*)?/?>`

// visibleText returns what a person sees of a comment on GitHub's page (WATCH-8.4). It removes
// hidden text such as HTML comments. It replaces each collapsed <details> element with its title,
// and each image with its name.
func visibleText(body string) string {
	body = tidy(body)
	if !strings.ContainsAny(body, "<[") {
		return body
	}

	var text strings.Builder
	markup := regexp.MustCompile(markupPattern)
	at := 0    // where the previous match ended
	folds := 0 // how deep the position is inside a collapsed fold
	for _, m := range markup.FindAllStringSubmatchIndex(body, -1) {
		token := body[m[0]:m[1]]
		if folds == 0 {
			name := string(markup.ExpandString(nil, "$image$title", body, m))
			text.WriteString(body[at:m[0]] + replacementFor(token, name))
		}
		at = m[1]

		opening, _, _ := strings.Cut(token, ">")
		isHidden := folds > 0 || !strings.Contains(opening, " open")
		if strings.HasPrefix(token, "<details") && isHidden {
			folds++
		} else if opening == "</details" {
			folds = max(0, folds-1)
		}
	}
	if folds == 0 {
		text.WriteString(body[at:])
	}
	return regexp.MustCompile(`\n\s*\n`).ReplaceAllString(tidy(text.String()), "\n\n")
}

// replacementFor returns the plain text that replaces a match of markupPattern. name is the
// alternative text of an image, or the title of a fold.
func replacementFor(token, name string) string {
	opening, _, _ := strings.Cut(token, ">")
	switch {
	case strings.HasPrefix(token, "<details") && strings.Contains(opening, " open"):
		return visibleText(name)
	case strings.HasPrefix(token, "<details"):
		return foldMark + visibleText(name) + "]"
	case token[0] == '!':
		return "[" + name + "]"
	case strings.HasPrefix(token, "<img"):
		return "[image]"
	case token[0] == ']':
		return "]"
	case strings.HasPrefix(token, "<br"), token == "</li>", token == "</p>", token == "</tr>":
		return "\n"
	case token == "</td>", token == "</th>":
		return " "
	case token[0] == '<', token[0] == '[':
		return ""
	}
	return token
}

// splitFirstSentence returns the first sentence of a result of visibleText, and the text without
// that sentence. It skips the labels that review apps put first, in italics or as images.
func splitFirstSentence(text string) (first, rest string) {
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if line == "" || strings.HasPrefix(line, "```") {
			continue
		}
		if ends := line[:1] + line[len(line)-1:]; ends == "__" || ends == "[]" { // a label
			continue
		}

		const least = 30 // bytes; a shorter sentence, such as "Hm.", says too little
		if end := strings.Index(line[min(least, len(line)):], ". "); end >= 0 {
			line = line[:least+end+1]
		}
		before, after, _ := strings.Cut(text, line)
		return line, tidy(before + tidy(after))
	}
	return strings.Join(strings.Fields(text), " "), ""
}
