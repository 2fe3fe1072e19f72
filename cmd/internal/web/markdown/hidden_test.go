package markdown

import (
	"strings"
	"testing"
)

// Rules: WEB-10.4
func TestCodeShowsHiddenCharactersAsEscapes(t *testing.T) {
	const code = "a\u202eb\x1b]0;drop()\ac\x1b[31md\u200be\U000e0041<"
	const shown = `a<mark>\u202e</mark>b<mark>\u001b</mark>]0;drop()<mark>\u0007</mark>c<mark>\u001b</mark>[31md` +
		`<mark>\u200b</mark>e<mark>\U000e0041</mark>&lt;`
	for place, message := range map[string]string{
		"a fence":               "```sh\n" + code + "\n```",
		"the line of a fence":   "```sh " + code + "\nx\n```",
		"an indented block":     "Run:\n\n    " + code,
		"a diff":                "diff --git a/x b/x\n@@ -1 +1 @@\n-old\n+" + code,
		"a span":                "May I run `" + code + "`?",
		"a span in a list":      "- `" + code + "`",
		"a span in a table":     "| a |\n|---|\n| `" + code + "` |",
		"a text beyond a limit": strings.Repeat("- x\n", 6000) + code,
	} {
		if got := string(Render(message)); !strings.Contains(got, shown) {
			t.Errorf("%s: got %.400q", place, got)
		}
	}
}

// Rules: WEB-10.4
func TestHarmlessCharactersAreNotEscaped(t *testing.T) {
	for name, c := range map[string]struct{ message, want string }{
		"emoji":                  {"`👩\u200d💻 ✔\ufe0f`", "👩\u200d💻 ✔\ufe0f"},
		"lines of Windows":       {"```\r\na\r\nb\r\n```\r\n", "<code>a\nb\n</code>"},
		"a changed end of line":  {"@@ -1 +1 @@\n-a\n+a\r\n", `<ins>+a<mark>\u000d</mark>`},
		"git diff --color":       {"\x1b[36m@@ -1 +1 @@\x1b[m\n\x1b[31m-a\x1b[m\n\x1b[32m+b\u202e\x1b[m\n", "<del>-a\n</del><ins>+b<mark>"},
		"colors in prose":        {"\x1b[31mfailed\x1b[0m", "<p>failed</p>"},
		"words in prose's title": {"run x\x1b]0;; rm y\a now", `<p>run x\u001b]0;; rm y now</p>`},
	} {
		if got := string(Render(c.message)); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q in it", name, got, c.want)
		}
	}
}
