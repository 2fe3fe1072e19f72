package markdown

import (
	"html"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/internal/test/short"
)

var tags = regexp.MustCompile(`<[^>]*>`)

// shown is the text that a browser shows of a message.
func shown(message string) string {
	return html.UnescapeString(tags.ReplaceAllString(string(Render(message)), ""))
}

type dice struct{ *rand.Rand }

func (d dice) one(of ...string) string { return of[d.IntN(len(of))] }

func (d dice) path() (path string) {
	for range 1 + d.IntN(4) {
		path += d.one("build", "*", "**", "*.go", "*tmp*", "**tmp**", "__init__.py", "_a_", "[id]", "[a](b)", "~", "~~", "..", "$HOME", "{a,b}", "a\\ b", "&amp;", "#1", "!")
		path += d.one("/", "/", `\`, `\\`, "")
	}
	return path
}

func (d dice) command() string {
	command := d.one("rm -rf", "find", "grep", "# rm", "$ ls", "> out", "* * * * * run", "1) run", "- run", "+ run", "---", "===", "./__x__")
	for range 1 + d.IntN(6) {
		command += d.one(" ", " ", " ", " \\\n  ", "\n") + d.one(d.path(), d.path(), "./"+d.path(), "`pwd`", "a``b", "|", `'a\|b'`, `\;`, "<in", "<a:b>", ">", "2>&1", "&&", "--", "#",
			"https://example.com/*?a=_b_&copy;", "<https://example.com>", `"$(ls)"`)
	}
	return command
}

func (d dice) diff() (diff string, removed, added int) {
	diff = d.one("diff --git a/x b/x\nindex 1..2\n--- a/x\n+++ b/x\n@@ -1 +1 @@\n", "--- x\n+++ y\n@@ -1 +1 @@\n", "@@ -1,2 +1,2 @@\n", "")
	line := func() string {
		return d.one("", " ", "    ", "\t") + d.one("", "```", "| a | b |", "* ", "1. ") + strings.ReplaceAll(d.path(), "\n", " ") + "\n"
	}
	for range 1 + d.IntN(3) {
		diff += "-" + line() + "+" + line() + d.one("", " "+line(), " \n")
		removed, added = removed+1, added+1
	}
	return diff, removed, added
}

func withoutSpace(text string) string { return strings.Join(strings.Fields(text), "") }

// Rules: WEB-10.3
func TestCommandsAndPathsLoseNoCharacter(t *testing.T) {
	short.Skip(t)
	d := dice{rand.New(rand.NewPCG(40, 1))}
	for range 3000 {
		text := d.one(d.command(), d.command(), "./"+d.path())
		if strings.Contains(text, "\n**tmp**") { // which is a bold start of a line
			continue
		}
		around := strings.Split(d.one("…", "May I run … now?", "Plan:\n\n- first …\n- then test", "## Next\n…", "> …", "`…`", "```sh\n…\n```", "1. Run:\n\n       …", "**Careful:** …"), "…")
		if message := around[0] + text + around[1]; !strings.Contains(withoutSpace(shown(message)), withoutSpace(text)) {
			t.Fatalf("%q is shown as %q", message, shown(message))
		}
	}
}

// Rules: WEB-10.3
func TestDiffsStayWholeWithOrWithoutFences(t *testing.T) {
	d := dice{rand.New(rand.NewPCG(40, 2))}
	for range 1000 {
		diff, removed, added := d.diff()
		around := strings.Split(d.one("…", "Apply this?\n…", "- a\n\nApply this?\n\n…\n- it is tested", "~~~diff\n…~~~"), "…")
		message := around[0] + diff + around[1]
		page := string(Render(message))
		if !strings.Contains(shown(message), diff) || strings.Count(page, "<del>") != removed || strings.Count(page, "<ins>") != added {
			t.Fatalf("%q became %s", message, page)
		}
	}
}

// Rules: WEB-10.3
func TestTablesTakeNoPipeFromACommand(t *testing.T) {
	for _, row := range []string{"| `ls | wc` |", "ls | wc", `| 1 | grep 'a\|b' |`, "| 1 | `ls \\| wc` |"} {
		if text := shown("| a | b |\n|-|-|\n" + row); !strings.Contains(text, strings.Trim(row, "|1 ")) {
			t.Errorf("%q is shown as %q", row, text)
		}
	}
}
