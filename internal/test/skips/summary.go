package main

import (
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
)

// conformanceTest runs the conformance suite in the package of each store.
const conformanceTest = "TestStorage"

// summarize prints the totals of a log. In CI, each skip must be declared, or be left to make test-root.
func summarize(out io.Writer, log, declared string) error {
	results, err := readLog(log)
	if err != nil {
		return err
	}
	declarations, err := os.ReadFile(declared)
	if err != nil {
		return err
	}

	if _, err := io.WriteString(out, conformanceLines(results)+skipLines(results, log)+totalsLine(results)); err != nil {
		return err
	}

	undeclared := slices.DeleteFunc(only(results, skipped), func(r result) bool {
		return r.declaredIn(string(declarations)) || r.needsRoot() && os.Geteuid() != 0
	})
	if os.Getenv("CI") == "true" && len(undeclared) > 0 {
		return fmt.Errorf("with CI=true, these tests must run or be declared in %s:\n%s", declared, namesByReason(undeclared))
	}
	return nil
}

// conformanceLines reports the conformance suite on each SQLite driver that ran it.
func conformanceLines(results []result) string {
	var text strings.Builder
	for _, driver := range []string{"cgo", "wasm"} {
		suite := slices.DeleteFunc(only(results, passed, failed), func(r result) bool {
			return r.pkg != "adapters/sqlite_"+driver || r.function() != conformanceTest
		})
		if len(suite) > 0 {
			fmt.Fprintf(&text, "Conformance suite on the %s SQLite driver: %d of %d tests passed\n", driver, len(only(suite, passed)), len(suite))
		}
	}
	return text.String()
}

// skipLines has one line for each reason to skip, with the number of tests.
func skipLines(results []result, log string) string {
	tests := byReason(only(results, skipped, skippedLong))
	if len(tests) == 0 {
		return ""
	}
	var text strings.Builder
	fmt.Fprintf(&text, "Skipped tests by reason (for their names, run grep '^skipped' %s):\n", log)
	for _, reason := range slices.Sorted(maps.Keys(tests)) {
		fmt.Fprintf(&text, "%6d  %s\n", len(tests[reason]), reason)
	}
	return text.String()
}

func totalsLine(results []result) string {
	return fmt.Sprintf("%d passed, %d failed, %d skipped\n",
		len(only(results, passed)), len(only(results, failed)), len(only(results, skipped, skippedLong)))
}

// declaredIn reports whether a line of the declarations has the skip's package and the
// start of its reason. The end of the package's path is enough.
func (r result) declaredIn(declarations string) bool {
	for line := range strings.Lines(declarations) {
		pkg, reason, ok := strings.Cut(strings.TrimSpace(line), " ")
		if ok && strings.HasSuffix("/"+r.pkg, "/"+pkg) && strings.HasPrefix(r.reason, strings.TrimSpace(reason)) {
			return true
		}
	}
	return false
}

// byReason groups the names of skipped tests.
func byReason(skips []result) map[string][]string {
	tests := map[string][]string{}
	for _, r := range skips {
		tests[r.reason] = append(tests[r.reason], r.pkg+" "+r.test)
	}
	return tests
}

// namesByReason renders each reason with its tests below it.
func namesByReason(skips []result) string {
	tests := byReason(skips)
	var text strings.Builder
	for _, reason := range slices.Sorted(maps.Keys(tests)) {
		text.WriteString("  " + reason + "\n      " + strings.Join(distinct(tests[reason]), "\n      ") + "\n")
	}
	return text.String()
}

// forRoot prints the arguments with which go test runs the tests of a log that need root.
func forRoot(out io.Writer, log string) error {
	results, err := readLog(log)
	if err != nil {
		return err
	}
	var functions, packages []string
	for _, r := range results {
		if r.needsRoot() {
			functions, packages = append(functions, r.function()), append(packages, "./"+r.pkg)
		}
	}
	if len(functions) == 0 {
		return fmt.Errorf("%s has no test that needs root; run make test as an ordinary user first", log)
	}
	_, err = fmt.Fprintf(out, "-run ^(%s)$ %s\n", strings.Join(distinct(functions), "|"), strings.Join(distinct(packages), " "))
	return err
}

func distinct(list []string) []string { return slices.Compact(slices.Sorted(slices.Values(list))) }
