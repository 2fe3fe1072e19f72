package admincmd

import (
	"cmp"
	"path"
	"regexp"
	"strings"
	"unicode"

	"github.com/tundish-go/tundish/docs/guides"
)

// text returns the guide's Markdown, prepared for a terminal.
func (g guide) text() string {
	if g == jsonTopic() {
		return jsonFields
	}
	page, err := guides.Pages.ReadFile(g.topic + ".md")
	if err != nil {
		panic(err) // the page is embedded, and a test reads it
	}
	return rewriteLinks(g.topic+".md", string(page))
}

// withoutTestMarks removes whatever follows the language in the first line of a fence, as in "sh needs a real agent".
// Only the tests of the guides read that (CMD-0.25).
func withoutTestMarks(page string) string {
	return regexp.MustCompile("(?m)^( *```\\w+) .*$").ReplaceAllString(page, "$1")
}

// rewriteLinks replaces each Markdown link or picture outside of code with words that lead to its target. name is the
// page's file.
func rewriteLinks(name, page string) string {
	const code, link = "(?s:```.*?```)|`[^`]*`", `(!?)\[([^][]+)\]\(([^()\s]+)\)`
	codeOrLink := regexp.MustCompile(code + "|" + link)
	return codeOrLink.ReplaceAllStringFunc(page, func(found string) string {
		if isCode := found[0] == '`'; isCode {
			return found
		}
		parts := codeOrLink.FindStringSubmatch(found)
		isPicture, label, target := parts[1] != "", parts[2], parts[3]
		if isPicture {
			label = "Picture: " + label
		}
		return describeLink(name, label, target)
	})
}

func describeLink(name, label, target string) string {
	file, anchor, _ := strings.Cut(target, "#")
	section := headingAt(cmp.Or(file, name), anchor)
	command := "tundish docs " + strings.TrimSuffix(file, ".md")
	labelSuffices := anchor == "" || containsPhrase(label, section)
	switch {
	case target == jsonFieldsLink:
		return label + " (tundish docs " + jsonTopic().topic + ")"
	case strings.Contains(target, "://"):
		return label + " (" + target + ")"
	case strings.Contains(file, "/"):
		return label + " (" + path.Join("docs/guides", file) + " in the repository)"
	case file != "" && labelSuffices:
		return label + " (" + command + ")"
	case file != "":
		return label + ` (see "` + section + `" in ` + command + ")"
	case labelSuffices:
		return label
	}
	return label + ` (see "` + section + `")`
}

// headingAt returns the heading of a guide to which an anchor leads, or else the anchor.
func headingAt(file, anchor string) string {
	page, _ := guides.Pages.ReadFile(file) // a file outside the manual has no headings here
	for line := range strings.Lines(string(page)) {
		heading := strings.TrimSpace(strings.TrimLeft(line, "#"))
		if strings.HasPrefix(line, "#") && anchorOf(heading) == anchor {
			return heading
		}
	}
	return anchor
}

// anchorOf returns the anchor that GitHub gives a heading.
func anchorOf(heading string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == ' ', r == '-':
			return '-'
		case r == '_', unicode.IsLetter(r), unicode.IsNumber(r):
			return unicode.ToLower(r)
		}
		return -1
	}, heading)
}
