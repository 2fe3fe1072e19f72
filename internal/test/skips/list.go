package main

import (
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
)

const module = "github.com/tundish-go/tundish/"

// skip is a test that did not run.
type skip struct {
	pkg, test, reason string
}

// function is the test without the names of its subtests.
func (s skip) function() string {
	name, _, _ := strings.Cut(s.test, "/")
	return name
}

func (s skip) needsRoot() bool { return strings.HasPrefix(s.reason, "only root") }

// declaredIn reports whether a line of the declarations has the skip's package and the
// start of its reason. The end of the package's path is enough.
func (s skip) declaredIn(declarations string) bool {
	for line := range strings.Lines(declarations) {
		pkg, reason, ok := strings.Cut(strings.TrimSpace(line), " ")
		if ok && strings.HasSuffix("/"+s.pkg, "/"+pkg) && strings.HasPrefix(s.reason, strings.TrimSpace(reason)) {
			return true
		}
	}
	return false
}

func readLog(path string) ([]skip, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("%w; run make test first", err)
	}
	var skipped []skip
	for line := range strings.Lines(string(text)) {
		fields := strings.SplitN(strings.TrimSuffix(line, "\n"), "\t", 3)
		if len(fields) != 3 {
			return nil, fmt.Errorf("%s: %q is not a package, a test and a reason", path, line)
		}
		skipped = append(skipped, skip{fields[0], fields[1], fields[2]})
	}
	return skipped, nil
}

// list prints the skips of a log. In CI each must be declared, or be left to make test-root.
func list(out io.Writer, log, declared string) error {
	skipped, err := readLog(log)
	if err != nil {
		return err
	}
	declarations, err := os.ReadFile(declared)
	if err != nil {
		return err
	}

	if _, err := fmt.Fprintf(out, "Skipped: %d\n%s", len(skipped), byReason(skipped)); err != nil {
		return err
	}

	undeclared := slices.DeleteFunc(skipped, func(s skip) bool {
		return s.declaredIn(string(declarations)) || s.needsRoot() && os.Geteuid() != 0
	})
	if os.Getenv("CI") == "true" && len(undeclared) > 0 {
		return fmt.Errorf("with CI=true, these tests must run or be declared in %s:\n%s", declared, byReason(undeclared))
	}
	return nil
}

// byReason renders each reason with its tests below it.
func byReason(skipped []skip) string {
	tests := map[string][]string{}
	for _, s := range skipped {
		tests[s.reason] = append(tests[s.reason], s.pkg+" "+s.test)
	}
	var text strings.Builder
	for _, reason := range slices.Sorted(maps.Keys(tests)) {
		text.WriteString("  " + reason + "\n      " + strings.Join(distinct(tests[reason]), "\n      ") + "\n")
	}
	return text.String()
}

// forRoot prints the arguments with which go test runs the tests of a log that need root.
func forRoot(out io.Writer, log string) error {
	skipped, err := readLog(log)
	if err != nil {
		return err
	}
	var functions, packages []string
	for _, s := range skipped {
		if s.needsRoot() {
			functions, packages = append(functions, s.function()), append(packages, "./"+s.pkg)
		}
	}
	if len(functions) == 0 {
		return fmt.Errorf("%s has no test that needs root; run make test as an ordinary user first", log)
	}
	_, err = fmt.Fprintf(out, "-run ^(%s)$ %s\n", strings.Join(distinct(functions), "|"), strings.Join(distinct(packages), " "))
	return err
}

func distinct(list []string) []string { return slices.Compact(slices.Sorted(slices.Values(list))) }
