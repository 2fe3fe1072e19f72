package archtest

import (
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// anchors returns the fragments that GitHub gives the headings of a page.
func anchors(page string) (all []string) {
	punctuation := regexp.MustCompile(`[^\pL\pN _-]`)
	for _, heading := range regexp.MustCompile(`(?m)^#+ (.*)$`).FindAllStringSubmatch(page, -1) {
		all = append(all, strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(heading[1]), ""), " ", "-"))
	}
	return all
}

// brokenLinks returns the relative links of a page that lead to no file or heading below top.
func brokenLinks(top string, page source) (found []string) {
	prose := regexp.MustCompile("(?s)```.*?```|`[^`\n]*`").ReplaceAllString(page.text, "")
	for _, link := range regexp.MustCompile(`\]\(([^():\s]+)\)`).FindAllStringSubmatch(prose, -1) {
		file, anchor, _ := strings.Cut(link[1], "#")
		target := filepath.Join(top, page.path)
		if file != "" {
			target = filepath.Join(filepath.Dir(target), file)
		}
		_, err := os.Stat(target)
		text, _ := os.ReadFile(target) // a folder has no headings
		if err != nil || anchor != "" && !slices.Contains(anchors(string(text)), anchor) {
			found = append(found, page.path+" links to "+link[1]+", which does not exist")
		}
	}
	return found
}

// unknownTopics returns the topics of tundish docs that a text names and that have no guide.
func unknownTopics(top string, s source) (found []string) {
	for _, named := range regexp.MustCompile("(?:[`\"]|[Ss]ee |and )tundish docs ([a-z-]+)").FindAllStringSubmatch(s.text, -1) {
		folder := "docs/guides"
		if named[1] == "json" { // it is part of the reference
			folder = "cmd/internal/cli/admincmd"
		}
		_, err := os.Stat(filepath.Join(top, folder, named[1]+".md"))
		if err != nil && named[1] != "list" && named[1] != "search" {
			found = append(found, s.path+" names the guide "+named[1]+", which does not exist")
		}
	}
	return found
}

func TestLinksAndTopicsExist(t *testing.T) {
	top, index := root(t), strings.Join(lines(t, "docs/guides/README.md"), "\n")
	for _, s := range slices.Concat(sources(t), pages(t)) {
		if strings.Contains(s.path, "testdata/") || strings.HasSuffix(s.path, "_test.go") {
			continue
		}
		if strings.Contains(s.text, "tundish docs ") {
			report(t, unknownTopics(top, s))
		}
		if path.Ext(s.path) != ".md" {
			continue
		}
		report(t, brokenLinks(top, s))
		if folder, name := path.Split(s.path); folder == "docs/guides/" && name != "README.md" && !strings.Contains(index, "("+name+")") {
			t.Errorf("docs/guides/README.md does not link to %s", name)
		}
	}
	broken := source{path: "docs/guides/a.md", text: "[a](gone.md) [b](install.md#gone) [c](install.md#install) `tundish docs gone`"}
	caught(t, brokenLinks(top, broken), "gone.md", "install.md#gone")
	caught(t, unknownTopics(top, broken), "guide gone")
}
