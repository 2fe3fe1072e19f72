package admincmd

import (
	"io/fs"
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
		if len(g.topic) > 20 || strings.HasSuffix(g.about, ".") {
			t.Errorf("%s is too long for the list, or ends with a full stop: %q", g.topic, g.about)
		}
	}
}

func TestLinksReadWellOffline(t *testing.T) {
	for page, want := range map[string]string{
		"read [Security](security.md) first": "read Security (tundish docs security) first",
		"[a\nservice](maintenance.md#run)":   "a\nservice (tundish docs maintenance)",
		"[Rules](../rules.md#the-outbox)":    "Rules (docs/rules.md in the repository)",
		"![The page](../web.png)":            "Picture: The page (docs/web.png in the repository)",
		"[ci#1] (failed)":                    "[ci#1] (failed)",
	} {
		if got := rewriteLinks(page); got != want {
			t.Errorf("offline(%q) = %q, want %q", page, got, want)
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
