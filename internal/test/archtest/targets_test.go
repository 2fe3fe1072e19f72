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
	isShort   bool
}

// goTests asks make which commands a target runs.
func goTests(t *testing.T, target, haveCC string) []goTest {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "make", "-s", target, "NOTE_TEST=echo $(TEST)", "GO=go", "RESULTS="+os.DevNull, "HAVE_CC="+haveCC)
	cmd.Dir, cmd.Env = root(t), append(os.Environ(), "MAKEFLAGS=")
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("make %s: %v\n%s", target, err, out)
	}
	var all []goTest
	for _, line := range regexp.MustCompile(`(?m)^go test .*`).FindAllString(string(out), -1) {
		g := goTest{run: regexp.MustCompile(""), skip: regexp.MustCompile("^$")}
		words := strings.Fields(line)
		g.isShort = slices.Contains(words, "-short") || !slices.Contains(words, "-short=false")
		for i, word := range words {
			switch {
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
		var commands []goTest
		for _, part := range []string{"check-fleet", "check-command", "check-packages", "check-scenarios", "check-postgres"} {
			ofPart := goTests(t, part, haveCC)
			if slices.ContainsFunc(ofPart, func(g goTest) bool { return g.isShort }) {
				t.Errorf("make %s leaves out the long tests", part)
			}
			commands = append(commands, ofPart...)
		}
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
		"help", "build", "build-cgo", "build-wasm", "fmt", "docs", "bench", "clean", "man", "completions",
		"quick", "test", "check-systems",
	}
}

// calledTargets lists the targets of make that a script or a workflow runs: after the word make, after
// the function check of .ci/run, or as an entry of the matrix "make".
func calledTargets(script []string) (targets []string) {
	call := regexp.MustCompile(`^(?:check|(?:(?:- )?run: )?(?:env .* |\w+=\S* )*make) (.*)`)
	target := regexp.MustCompile(`^[a-z][a-z0-9-]*$`)
	inMatrix := false
	for _, line := range script {
		line, _, _ = strings.Cut(line, "#")
		if line = strings.TrimSpace(line); line == "" {
			continue
		}
		entry, isEntry := strings.CutPrefix(line, "- ")
		inMatrix = line == "make:" || inMatrix && isEntry
		var arguments string
		if found := call.FindStringSubmatch(line); found != nil {
			arguments = found[1]
		} else if inMatrix {
			arguments = entry
		}
		if end := strings.IndexAny(arguments, "|&;"); end >= 0 {
			arguments = arguments[:end]
		}
		for word := range strings.FieldsSeq(arguments) {
			if target.MatchString(word) {
				targets = append(targets, word)
			}
		}
	}
	return targets
}

func TestOnlyCallsOfMakeCountAsRuns(t *testing.T) {
	for script, want := range map[string]string{
		"check axe lint FUZZTIME=1s":                             "axe lint",
		`env "${shared[@]}" make test-root || echo failed`:       "test-root",
		"  - if: linux\n    run: make test-386 TIMEOUT=30m":      "test-386",
		"  - run: CI=false make --keep-going test-all":           "test-all",
		"make:\n  # Slow: hours\n  - peers python\nos:\n  - mac": "peers python",
		"make:\n  # - monkey\n  - faults # not hosts":            "faults",
		"# check axe\napt-get install make gcc":                  "",
	} {
		if got := strings.Join(calledTargets(strings.Split(script, "\n")), " "); got != want {
			t.Errorf("%q runs %q, want %q", script, got, want)
		}
	}
}

// makefiles returns the text of the Makefile and of the files that it includes.
func makefiles(t *testing.T) string {
	t.Helper()
	all := lines(t, "Makefile")
	files, _ := fs.Glob(os.DirFS(root(t)), "mk/*.mk")
	for _, file := range files {
		all = append(all, lines(t, file)...)
	}
	return strings.Join(all, "\n")
}

// A check that runs nowhere breaks unnoticed.
func TestEachCheckRunsInCIOrWeekly(t *testing.T) {
	text := makefiles(t)
	called := calledTargets(slices.Concat(lines(t, ".ci/run"), lines(t, ".github/workflows/test.yml")))
	for _, found := range regexp.MustCompile(`(?m)^([a-z0-9-]+):.*## `).FindAllStringSubmatch(text, -1) {
		if target := found[1]; !slices.Contains(called, target) && !slices.Contains(needsNoRun(), target) {
			t.Errorf("make %s runs nowhere; add it to .ci/run, or to the job weekly in .github/workflows/test.yml", target)
		}
	}
	for _, target := range called {
		if !strings.Contains(text, "\n"+target+":") {
			t.Errorf(".ci/run or the workflow runs make %s, which has no rule", target)
		}
	}
}

// go test passes if -run selects nothing, so a target would check nothing once its test is renamed.
func TestEachTestThatMakeSelectsExists(t *testing.T) {
	all := sources(t)
	for _, found := range regexp.MustCompile(`[^.\w](Test[A-Z]\w*)(\)?\$)?`).FindAllStringSubmatch(makefiles(t), -1) {
		name := found[1]
		if isWhole := found[2] != ""; isWhole {
			name += "("
		}
		if !slices.ContainsFunc(all, func(s source) bool { return s.test() && strings.Contains(s.text, "\nfunc "+name) }) {
			t.Errorf("the Makefile or a file in mk selects %s, which is no test", found[1])
		}
	}
}

func TestMakeTestRunsTheConformanceSuiteOnBothDrivers(t *testing.T) {
	short.Skip(t) // go test -short must not need make
	if !regexp.MustCompile(`(?m)^test:.*(\n\t.*)* check-tests .*check-other-driver `).MatchString(makefiles(t)) {
		t.Error("make test does not run check-tests and check-other-driver")
	}
	for haveCC, drivers := range map[string][]string{"yes": {"cgo", "wasm"}, "": {"wasm"}} {
		commands := slices.Concat(goTests(t, "check-tests", haveCC), goTests(t, "check-other-driver", haveCC))
		for _, driver := range drivers {
			if n := runs(commands, "adapters/sqlite_"+driver, "TestStorage"); n != 1 {
				t.Errorf("with HAVE_CC=%s, make test runs the suite %d times on the %s driver", haveCC, n, driver)
			}
		}
	}
}
