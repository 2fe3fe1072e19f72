package archtest

import (
	"io/fs"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/internal/test/short"
)

// goTest is a command of the Makefile that runs tests.
type goTest struct {
	folders   []string
	run, skip *regexp.Regexp
}

// goTests asks make which commands a target runs.
func goTests(t *testing.T, target, haveCC string) []goTest {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "make", "-s", target, "NOTE_TEST=echo go test", "SKIPPED="+os.DevNull, "HAVE_CC="+haveCC)
	cmd.Dir, cmd.Env = root(t), append(os.Environ(), "MAKEFLAGS=")
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("make %s: %v\n%s", target, err, out)
	}
	var all []goTest
	for _, line := range regexp.MustCompile(`(?m)^go test .*`).FindAllString(string(out), -1) {
		g := goTest{run: regexp.MustCompile(""), skip: regexp.MustCompile("^$")}
		words := strings.Fields(line)
		for i, word := range words {
			switch {
			case word == "-short":
				t.Errorf("make %s leaves out the long tests: %s", target, line)
			case word == "-run":
				g.run = regexp.MustCompile(words[i+1])
			case word == "-skip":
				g.skip = regexp.MustCompile(words[i+1])
			case word[0] == '.':
				g.folders = append(g.folders, path.Clean(word))
			}
		}
		all = append(all, g)
	}
	return all
}

// runs counts the commands that run a test.
func runs(commands []goTest, folder, test string) (n int) {
	for _, g := range commands {
		if slices.Contains(g.folders, folder) && g.run.MatchString(test) && !g.skip.MatchString(test) {
			n++
		}
	}
	return n
}

// testsOf lists the names of a build's tests by their folder.
func testsOf(t *testing.T, b build) map[string][]string {
	t.Helper()
	texts := map[string]string{}
	for _, s := range sources(t) {
		texts[s.path] = s.text
	}
	function := regexp.MustCompile(`(?m)^func ((?:Test|Fuzz|Example)\w*)\((?:\w+ \*testing\.[TF])?\)`)
	tests := map[string][]string{}
	for _, p := range list(t, b) {
		folder := path.Clean("." + strings.TrimPrefix(p.ImportPath, module))
		for _, file := range slices.Concat(p.TestGoFiles, p.XTestGoFiles) {
			for _, found := range function.FindAllStringSubmatch(texts[path.Join(folder, file)], -1) {
				tests[folder] = append(tests[folder], found[1])
			}
		}
	}
	if len(tests) < 50 {
		t.Fatalf("found tests in %d packages", len(tests))
	}
	return tests
}

func TestMakeTestAllRunsEachTestOnce(t *testing.T) {
	short.Skip(t)
	for haveCC, cgo := range map[string]string{"yes": "CGO_ENABLED=1", "": "CGO_ENABLED=0"} {
		commands := goTests(t, "check-all-tests", haveCC)
		for folder, tests := range testsOf(t, build{env: []string{cgo}}) {
			for _, test := range tests {
				if n := runs(commands, folder, test); n != 1 {
					t.Errorf("with %s, make test-all runs %s of %s %d times", cgo, test, folder, n)
				}
			}
		}
	}
}

func TestMakeHelpListsEachTargetThatContributingNames(t *testing.T) {
	short.Skip(t) // go test -short must not need make
	cmd := exec.CommandContext(t.Context(), "make", "-s", "help")
	cmd.Dir, cmd.Env = root(t), append(os.Environ(), "MAKEFLAGS=")
	help, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("make help: %v\n%s", err, help)
	}
	guide, err := os.ReadFile(root(t) + "/CONTRIBUTING.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, found := range regexp.MustCompile("`(make [a-z0-9-]+)").FindAllStringSubmatch(string(guide), -1) {
		if !strings.Contains(string(help), found[1]+" ") {
			t.Errorf("make help does not list %s", found[1])
		}
	}
}

// needsNoRun lists the targets that check nothing, or only a part of what test-all checks.
func needsNoRun() []string {
	return []string{
		"help", "build", "build-cgo", "build-wasm", "fmt", "docs", "bench", "clean", "man", "completions", "api",
		"quick", "test", "check-systems",
	}
}

// A check that runs nowhere breaks unnoticed.
func TestEachCheckRunsInCIOrWeekly(t *testing.T) {
	read := func(file string) string { return strings.Join(lines(t, file), "\n") }
	_, matrix, _ := strings.Cut(read(".github/workflows/test.yml"), " make:\n")
	matrix, _, _ = strings.Cut(matrix, ":")
	run := strings.Fields(matrix)
	call := regexp.MustCompile(`(?m)^(?:check|env .* make| *(?:- run: )?make) ([a-z0-9-]+)`)
	for _, found := range call.FindAllStringSubmatch(read(".ci/run")+"\n"+read(".github/workflows/test.yml"), -1) {
		run = append(run, found[1])
	}

	makefiles, _ := fs.Glob(os.DirFS(root(t)), "mk/*.mk")
	documented := regexp.MustCompile(`(?m)^([a-z0-9-]+):.*## `)
	for _, file := range append(makefiles, "Makefile") {
		for _, found := range documented.FindAllStringSubmatch(read(file), -1) {
			if target := found[1]; !slices.Contains(run, target) && !slices.Contains(needsNoRun(), target) {
				t.Errorf("make %s runs nowhere; add it to .ci/run, or to the job weekly in .github/workflows/test.yml", target)
			}
		}
	}
}
