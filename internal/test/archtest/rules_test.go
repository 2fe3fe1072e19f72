package archtest

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// rule is the number of a row of docs/rules.md.
type rule struct {
	family       string
	group, place int
}

func (r rule) String() string { return fmt.Sprintf("%s-%d.%d", r.family, r.group, r.place) }

// groupTitle matches the row that gives a group of rules its title.
var groupTitle = regexp.MustCompile(`(?m)^\| \*\*([A-Z]+(?:-[A-Z]+)?-[0-9]+)\*\* \| \*\*[^|]+\*\* \|$`)

// rulebook reads the rows of the page, and lists the lines that it cannot read.
func rulebook(page string) (rules []rule, found []string) {
	row := regexp.MustCompile(`^\| ([A-Z]+(?:-[A-Z]+)?)-([0-9]+)\.([0-9]+) \| [^|]+ \|$`)
	other := regexp.MustCompile("^(?:[^|]|$|\\| rule |\\| script |\\|---|\\| `)")
	for i, line := range strings.Split(page, "\n") {
		if cells := row.FindStringSubmatch(line); cells != nil {
			r := rule{family: cells[1]}
			r.group, _ = strconv.Atoi(cells[2])
			r.place, _ = strconv.Atoi(cells[3])
			rules = append(rules, r)
		} else if !other.MatchString(line) && !groupTitle.MatchString(line) {
			found = append(found, fmt.Sprintf("docs/rules.md:%d: write a rule as | PULL-9.3 | what holds |", i+1))
		}
	}
	return rules, found
}

// repeated lists the numbers that two rules have.
func repeated(rules []rule) []string {
	var found []string
	for i, r := range rules {
		if slices.Contains(rules[:i], r) {
			found = append(found, fmt.Sprintf("docs/rules.md has %s twice", r))
		}
	}
	return found
}

// untitled lists the groups of rules that have no title on the page.
func untitled(page string, rules []rule) []string {
	seen := map[string]bool{}
	for _, title := range groupTitle.FindAllStringSubmatch(page, -1) {
		seen[title[1]] = true
	}
	var found []string
	for _, r := range rules {
		if group := fmt.Sprintf("%s-%d", r.family, r.group); !seen[group] {
			seen[group] = true
			found = append(found, fmt.Sprintf("docs/rules.md has no title for %s; add the row | **%[1]s** | **Title** | above its first rule", group))
		}
	}
	return found
}

// skippedInCI lists the suites that need real hosts. CI skips them, so a rule needs a test elsewhere.
func skippedInCI() []string {
	return []string{"cmd/internal/test/hosttest", "internal/test/opencodetest"}
}

// untested lists the rules that no test names. A Go test names its rules in the
// last lines of its comment, one in Python right above it, a script in the comment
// at its head. The page names those of the recorded scripts.
func untested(rules []rule, files []source) []string {
	const number = `[A-Z]+(?:-[A-Z]+)?-[0-9]+\.[0-9]+`
	forms := map[string]*regexp.Regexp{
		".go":    regexp.MustCompile(`(?m)^// Rules: (` + number + `(?:,(?: |\n// )` + number + `)*)\nfunc (?:Test|Fuzz|Example|test)`),
		".txtar": regexp.MustCompile(`(?m)^# Rules: (` + number + `(?:,(?: |\n# )` + number + `)*)$`),
		".py":    regexp.MustCompile(`(?m)^# Rules: (` + number + `(?:, ` + number + `)*)\n(?:@.*\n)*def test_`),
		".md":    regexp.MustCompile("(?m)^\\| `[^`]+` \\| (" + number + `(?:, ` + number + `)*) \|$`),
	}
	begins := regexp.MustCompile("(?m)^(?:// Rules:|# Rules:|\\| `)")
	single := regexp.MustCompile(number)
	named := map[string]bool{}
	var found []string
	for _, s := range containing(files, "Rules:", "| `") {
		if path.Ext(s.path) == ".md" && s.path != "docs/rules.md" {
			continue
		}
		lists := forms[path.Ext(s.path)].FindAllStringSubmatch(s.text, -1)
		if len(lists) != len(begins.FindAllString(s.text, -1)) {
			found = append(found, s.path+`: write "Rules: PULL-9.3, OBJ-5.1" right above a test, with the full number of each rule`)
		}
		if below(s.path, skippedInCI()) {
			continue
		}
		for _, list := range lists {
			for _, r := range single.FindAllString(list[1], -1) {
				named[r] = true
			}
		}
	}
	for _, r := range rules {
		if !named[r.String()] {
			found = append(found, fmt.Sprintf(`no test names %s in a suite that CI runs; write "// Rules: %s" right above the test that proves it`, r, r))
		}
	}
	return found
}

// unrecorded lists the recorded scripts that the page names and nobody has.
func unrecorded(page string, files []source) []string {
	var found []string
	for _, row := range regexp.MustCompile("(?m)^\\| `([^`]+)`").FindAllStringSubmatch(page, -1) {
		script := "cmd/tundish/testdata/reference/" + row[1] + ".txtar"
		if !slices.ContainsFunc(files, func(s source) bool { return s.path == script }) {
			found = append(found, "docs/rules.md names "+script+", which does not exist")
		}
	}
	return found
}

// families returns a pattern that matches the family of each rule.
func families(rules []rule) string {
	var all []string
	for _, r := range rules {
		if !slices.Contains(all, r.family) {
			all = append(all, r.family)
		}
	}
	return "(?:" + strings.Join(all, "|") + ")"
}

// dangling lists the citations, FAMILY-N or FAMILY-N.N, of numbers that no rule has.
func dangling(rules []rule, files []source) []string {
	known := map[string]bool{}
	for _, r := range rules {
		known[r.String()] = true
		known[fmt.Sprintf("%s-%d", r.family, r.group)] = true
	}
	cited := regexp.MustCompile(`\b` + families(rules) + `-[0-9]+(?:\.[0-9]+)?`)
	var found []string
	for _, s := range files {
		// The expression is slow, so it gets only the words that can hold a number.
		words := slices.DeleteFunc(strings.Fields(s.text), func(word string) bool { return !strings.Contains(word, "-") })
		for _, number := range cited.FindAllString(strings.Join(words, " "), -1) {
			if line := fmt.Sprintf("%s cites %s, which docs/rules.md does not have; correct the number, or add the rule", s.path, number); !known[number] && !slices.Contains(found, line) {
				found = append(found, line)
			}
		}
	}
	return found
}

// pages reads all scripts, pages and files in Python.
func pages(t *testing.T) []source {
	t.Helper()
	var all []source
	top := root(t)
	err := filepath.WalkDir(top, func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && name != top && (strings.HasPrefix(d.Name(), ".") || d.Name() == "bin") {
			return fs.SkipDir
		}
		rel, err := filepath.Rel(top, name)
		if err != nil || d.IsDir() || !slices.Contains([]string{".txtar", ".md", ".py"}, filepath.Ext(name)) {
			return err
		}
		text, err := os.ReadFile(name)
		all = append(all, source{path: filepath.ToSlash(rel), text: string(text)})
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// TestRulesHaveTests compares docs/rules.md with the tests.
func TestRulesHaveTests(t *testing.T) {
	page := strings.Join(lines(t, "docs/rules.md"), "\n")
	rules, found := rulebook(page)
	if len(rules) < 200 {
		t.Fatalf("found %d rules", len(rules))
	}
	files := slices.Concat(sources(t), pages(t))
	report(t, slices.Concat(found, repeated(rules), untitled(page, rules), untested(rules, files), unrecorded(page, files), dangling(rules, files)))
}

// TestRuleLawsCatch shows each of these laws failing, on rules that the page does
// not have.
func TestRuleLawsCatch(t *testing.T) {
	book := func(numbers ...string) []rule {
		t.Helper()
		rules, found := rulebook("# Rules\n\n| rule | what holds |\n|---|---|\n| " + strings.Join(numbers, " | a |\n| ") + " | a |\n")
		caught(t, found)
		return rules
	}
	good := book("AB-0.1", "AB-1.1", "AB-1.2", "AB-1.3", "CD-1.1", "EF-1.1")
	recorded := "| script | rules |\n|---|---|\n| `c` | AB-1.2, AB-1.3 |\n"
	files := []source{
		{"x/a_test.go", "package x\n\n// Why.\n// Rules: AB-0.1,\n// AB-1.1\nfunc TestA(t *testing.T) {}\nfunc TestB(t *testing.T) {}\n// AB-1, AB-1.2. And CD-1.\n"},
		{"s/c.txtar", "# What.\n# Rules: CD-1.1\ntundish\n"},
		{"p/test_d.py", "# Rules: EF-1.1, CD-1.1\n@mark\ndef test_d() -> None:\n"},
		{"cmd/tundish/testdata/reference/c.txtar", "tundish\n"},
		{"docs/rules.md", recorded},
	}
	caught(t, slices.Concat(repeated(good), untested(good, files), unrecorded(recorded, files), dangling(good, files)))

	for _, line := range []string{"| AB-1 | a |", "| AB-1.1 |", "| AB-1.1 |  |", "| AB-1.1 | a or b | c |"} {
		_, found := rulebook(line)
		caught(t, found, "docs/rules.md:1")
	}

	caught(t, repeated(book("AB-1.1", "AB-1.3", "AB-1.1")), "AB-1.1")

	caught(t, untitled("| **AB-0** | **Times** |\n| **CD-1** | **Items** |\n", good), "no title for AB-1", "no title for EF-1")

	caught(t, untested(good, files[1:]), "no test names AB-0.1", "no test names AB-1.1")
	needsHost := source{"cmd/internal/test/hosttest/a_test.go", files[0].text}
	caught(t, untested(good, append(files[1:], needsHost)), "no test names AB-0.1", "no test names AB-1.1")
	caught(t, untested(good, files[:4]), "no test names AB-1.2", "no test names AB-1.3")
	for _, text := range []string{
		"// Rules: AB-1\nfunc TestA(t *testing.T) {}", "// Rules: AB-1.1\n\nfunc TestA(t *testing.T) {}",
		"// Rules: AB-1.1\nfunc help() {}", "// Rules: AB-1.1\n// Why.\nfunc TestA(t *testing.T) {}",
	} {
		caught(t, untested(nil, []source{{"x/a_test.go", text}}), "x/a_test.go: write")
	}
	caught(t, untested(nil, []source{{"s/c.txtar", "# Rules: all of AB-1\n"}}), "s/c.txtar: write")
	caught(t, untested(nil, []source{{"p/test_d.py", "# Rules: AB-1.1\n\ndef test_d() -> None:\n"}}), "p/test_d.py: write")
	caught(t, unrecorded("| `gone` | AB-1.1 |", files), "reference/gone.txtar, which does not exist")

	cites := func(text string) []string { return dangling(good, []source{{"x/y.go", text}}) }
	caught(t, cites("// AB-2 is not there, nor AB-2 again"), "x/y.go cites AB-2,")
	caught(t, cites("// AB-1.4"), "AB-1.4")
	caught(t, cites("// XAB-9, AB-, AB9_, Test_AB9_, GH-1 cite nothing"))
}
