package admincmd

import (
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/docs/guides"
)

// The list of guides and the files agree, and prime is short enough.
func TestGuideListMatchesTheFiles(t *testing.T) {
	files, err := fs.Glob(guides.Pages, "*.md")
	if err != nil || len(files) != len(topics()) {
		t.Errorf("%d files and %d topics (%v)", len(files), len(topics()), err)
	}
	for _, g := range topics() {
		text := g.text()
		if !strings.HasPrefix(text, "# ") || !strings.HasSuffix(text, "\n") || strings.HasSuffix(text, "\n\n") {
			t.Errorf("%s does not begin with a title, or end with one newline", g.topic)
		}
		if link := regexp.MustCompile(`\]\((#|\.\./|https?:|[\w-]+\.md)\S*`).FindString(text); link != "" {
			t.Errorf("%s shows the raw link %s", g.topic, link)
		}
		if len(g.topic) > 20 || strings.HasSuffix(g.about, ".") {
			t.Errorf("%s is too long for the list, or ends with a full stop: %q", g.topic, g.about)
		}
	}
}

// Rules: CMD-0.18
func TestReleasedTopicsStillOpen(t *testing.T) {
	const released = `getting-started how-to-ci how-to-messages how-to-sources how-to-web how-to-sessions how-to-wake security
		troubleshooting hosts how-to-claude-code how-to-codex how-to-gemini how-to-opencode how-to-gaff how-to-pi
		how-to-others how-to-mcp how-to-publish acknowledge how-to-python how-to-workers outbox how-to-webhooks
		maintenance how-to-team what-is-tundish cli-reference expressions claims care notifications`
	for topic := range strings.FieldsSeq(released) {
		for _, name := range []string{topic, topic + ".md", strings.TrimPrefix(topic, "how-to-")} {
			if !slices.ContainsFunc(topics(), func(g guide) bool { return g.topic == currentTopic(name) }) {
				t.Errorf("tundish docs %s finds no guide", name)
			}
		}
	}
}

// Rules: CMD-0.18
func TestHostTopicsPrintOnlyTheirOwnSection(t *testing.T) {
	if len(hostsInGuide()) == 0 {
		t.Fatal("no host has a section")
	}
	for _, host := range hostsInGuide() {
		excerpt, _ := hostExcerpt(host.Name)
		if !strings.Contains(excerpt, "--check") || strings.Count(excerpt, "\n## ") != 2 {
			t.Errorf("%s: want the common steps and one more section, got:\n%s", host.Name, excerpt)
		}
		if !strings.Contains(sectionOf(excerpt, host.Title), "tundish init "+host.Name) {
			t.Errorf("%s: the guide has no section %q with an init command", host.Name, host.Title)
		}
	}
}

func TestLinksReadWellOffline(t *testing.T) {
	for page, want := range map[string]string{
		"read [Security](security.md) first":   "read Security (tundish docs security) first",
		"[the\nsteps](upgrading.md#from-0150)": "the\nsteps (see \"From 0.15.0\" in tundish docs upgrading)",
		"[its recipes](go.md#recipes)":         "its recipes (tundish docs go)",
		"[Rules](../rules.md#the-outbox)":      "Rules (docs/rules.md in the repository)",
		"[Fields](" + jsonFieldsLink + ")":     "Fields (tundish docs json)",
		"![The page](../web.png)":              "Picture: The page (docs/web.png in the repository)",
		"[jq](https://jqlang.org/manual/)":     "jq (https://jqlang.org/manual/)",
		"[`Open`](../../open.go)":              "`Open` (open.go in the repository)",
		"[not guaranteed](#not-guaranteed)":    "not guaranteed",
		"[not always](#not-guaranteed)":        `not always (see "Not guaranteed")`,
		"`f[T](x)`\n```go\ng[T](y)\n```":       "`f[T](x)`\n```go\ng[T](y)\n```",
		"[ci#1] (failed)":                      "[ci#1] (failed)",
	} {
		if got := rewriteLinks("reliability.md", page); got != want {
			t.Errorf("offline(%q) = %q, want %q", page, got, want)
		}
	}
}

// Rules: CMD-0.25
func TestOnlyTheMarksForTestsAreRemoved(t *testing.T) {
	for page, want := range map[string]string{
		"```sh needs a real agent\nclaude -p hi\n```\n": "```sh\nclaude -p hi\n```\n",
		"  ```console piped\n  $ date\n  ```\n":         "  ```console\n  $ date\n  ```\n",
		"```sh\nmake test\n```\nIt needs Go.\n":         "```sh\nmake test\n```\nIt needs Go.\n",
		"Write ```sh needs a browser there.\n":          "Write ```sh needs a browser there.\n",
	} {
		if got := withoutTestMarks(page); got != want {
			t.Errorf("%q becomes %q, want %q", page, got, want)
		}
	}
}

func TestPhrasesAreFoundAcrossLines(t *testing.T) {
	for phrase, want := range map[string]bool{"dead letter": true, "A  DEAD": true, "deadletter": false, "letter dead": false} {
		if got := containsPhrase("- A dead\n  letter stays.", phrase); got != want {
			t.Errorf("%q is found: %t", phrase, got)
		}
	}
}

func TestRoffEscapesSpecialCharacters(t *testing.T) {
	for text, want := range map[string]string{
		"--as WHO": `\-\-as WHO`, ".payload.x": `\&.payload.x`, "a\n'b": "a\n" + `\&'b`, `"\(.x)"`: `"\e(.x)"`,
	} {
		if got := escapeRoff(text); got != want {
			t.Errorf("roff(%q) = %q, want %q", text, got, want)
		}
	}
}
