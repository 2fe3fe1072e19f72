package admincmd

import (
	"path"
	"regexp"
	"strings"

	"github.com/tundish-go/tundish/docs/guides"
)

// text returns the guide's Markdown, prepared for a terminal.
func (g guide) text() string {
	page, err := guides.Pages.ReadFile(g.topic + ".md")
	if err != nil {
		panic(err) // the page is embedded, and a test reads it
	}
	return rewriteLinks(string(page))
}

// rewriteLinks replaces each Markdown link or picture outside of code with words that lead to its target.
func rewriteLinks(page string) string {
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
		return describeLink(label, target)
	})
}

func describeLink(label, target string) string {
	file, anchor, _ := strings.Cut(target, "#")
	section := strings.ReplaceAll(anchor, "-", " ")
	command := "tundish docs " + strings.TrimSuffix(file, ".md")
	labelSuffices := anchor == "" || containsPhrase(label, section)
	switch {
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
