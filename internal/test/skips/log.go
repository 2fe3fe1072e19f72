package main

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
)

const module = "github.com/tundish-go/tundish/"

// outcome is the first field of a line in the log.
type outcome string

const (
	passed      outcome = "passed"
	failed      outcome = "failed"
	skipped     outcome = "skipped"
	skippedLong outcome = "skipped-long" // a long test in a run that asked for the short tests only
)

// result is a line in the log. It describes a test or subtest, or a step that failed outside of any test.
type result struct {
	outcome           outcome
	pkg, test, reason string
}

// function is the test without the names of its subtests.
func (r result) function() string {
	name, _, _ := strings.Cut(r.test, "/")
	return name
}

func (r result) needsRoot() bool {
	return r.outcome == skipped && strings.HasPrefix(r.reason, "only root")
}

// only returns the results that have one of the outcomes.
func only(results []result, outcomes ...outcome) []result {
	return slices.DeleteFunc(slices.Clone(results), func(r result) bool { return !slices.Contains(outcomes, r.outcome) })
}

func readLog(path string) ([]result, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("%w; run make test first", err)
	}
	var results []result
	for line := range strings.Lines(string(text)) {
		fields := strings.SplitN(strings.TrimSuffix(line, "\n"), "\t", 4)
		if len(fields) != 4 || !slices.Contains([]outcome{passed, failed, skipped, skippedLong}, outcome(fields[0])) {
			return nil, fmt.Errorf("%s: %q is not an outcome, a package, a test and a reason", path, line)
		}
		results = append(results, result{outcome(fields[0]), fields[1], fields[2], fields[3]})
	}
	return results, nil
}

// appendLog uses a single write, because several commands share the log.
func appendLog(path string, results []result) error {
	var text []byte
	for _, r := range results {
		text = fmt.Appendf(text, "%s\t%s\t%s\t%s\n", r.outcome, r.pkg, r.test, r.reason)
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
	if err != nil {
		return err
	}
	_, err = file.Write(text)
	return errors.Join(err, file.Close())
}
