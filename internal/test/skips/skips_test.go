package main

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func skips(t *testing.T, args ...string) (string, error) {
	t.Helper()
	var out strings.Builder
	err := run(t.Context(), &out, args)
	return out.String(), err
}

func file(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// summaryOf records a command that prints text, and returns what the two steps print.
func summaryOf(t *testing.T, text, script string) string {
	t.Helper()
	t.Setenv("CI", "")
	log := file(t, "")
	printed, _ := skips(t, "record", log, "sh", "-c", script, file(t, text), "--short") // the totals show any failure
	summary, err := skips(t, "summary", log, os.DevNull)
	if err != nil {
		t.Fatal(err)
	}
	return printed + strings.ReplaceAll(summary, log, "LOG")
}

const skipsTitle = "Skipped tests by reason (for their names, run grep '^skipped' LOG):\n"

func TestResultsOfGoAreRecordedAndCounted(t *testing.T) {
	const sample = "internal/test/skips/testdata/sample"
	log := file(t, "")
	out, err := skips(t, "record", log, "go", "test", "-json", "-vet=off", "-short", "./testdata/sample")
	if err == nil || !strings.Contains(out, "wrong answer") || !strings.Contains(out, "last words") || strings.Contains(out, "chatter") {
		t.Errorf("want an error and only the output of the failures, got %v\n%s", err, out)
	}

	t.Setenv("CI", "")
	want := strings.ReplaceAll(skipsTitle, "LOG", log) + "     1  a long test, which make test-all runs\n" +
		"     1  no moon tonight\n     1  only root can\n2 passed, 1 failed, 3 skipped\n"
	if got, err := skips(t, "summary", log, os.DevNull); err != nil || got != want {
		t.Errorf("summary: %v\n%s\nwant\n%s", err, got, want)
	}
	if text, err := os.ReadFile(log); err != nil || !strings.Contains(string(text), "\nskipped\t"+sample+"\tTestSkips\tno moon tonight\n") {
		t.Errorf("the log does not name the skipped test: %v\n%s", err, text)
	}
	if text, err := os.ReadFile(log); err != nil || !strings.Contains(string(text), "failed\t"+sample+"\tTestFails\twrong answer\n") {
		t.Errorf("the log lacks the message of the failed test: %v\n%s", err, text)
	}
	want = "-run ^(TestNeedsRoot)$ ./" + sample + "\n"
	if got, err := skips(t, "root", log); err != nil || got != want {
		t.Errorf("root: %q, %v; want %q", got, err, want)
	}
}

func TestResultsOfPytestAreCounted(t *testing.T) {
	const before = "PASSED in a test's own output\n"
	const failures = "FAILED a.py::test_f - assert 1 == 2\nERROR b.py\n"
	got := summaryOf(t, before+`=== short test summary info ===
PASSED a.py::test_a
PASSED a.py::test_b[in C - twice]
SKIPPED a.py::test_c[a - b] - Skipped: no fork
SKIPPED a.py::test_d - Skipped: no fork
SKIPPED a.py::test_e - Skipped: a long test
`+failures, `cat "$0"; exit 1`)
	want := before + failures + skipsTitle + "     1  a long test, which make test-all runs\n     2  no fork\n2 passed, 2 failed, 3 skipped\n"
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestFailuresOutsideOfTestsAreCounted(t *testing.T) {
	for events, want := range map[string]string{
		"": "0 passed, 1 failed, 0 skipped\n",
		`{"Action":"build-output","Output":"a.go:1: undefined: x\n"}
{"Action":"fail","Package":"app"}
{"Action":"fail","Package":"demo"}
{"Action":"skip","Package":"without/tests"}`: "a.go:1: undefined: x\n0 passed, 2 failed, 0 skipped\n",
	} {
		if got := summaryOf(t, events, `cat "$0"; exit 1`); got != want {
			t.Errorf("%s: got %q, want %q", events, got, want)
		}
	}
}

func TestSummaryShowsTheConformanceSuiteOfEachDriver(t *testing.T) {
	got := summaryOf(t, `{"Action":"pass","Package":"adapters/sqlite_cgo","Test":"TestStorage"}
{"Action":"pass","Package":"adapters/sqlite_cgo","Test":"TestStore"}
{"Action":"pass","Package":"adapters/memory","Test":"TestStorage"}
{"Action":"pass","Package":"adapters/sqlite_wasm","Test":"TestStorage/inbox"}
{"Action":"fail","Package":"adapters/sqlite_wasm","Test":"TestStorage"}`, `cat "$0"`)
	want := "Conformance suite on the cgo SQLite driver: 1 of 1 tests passed\n" +
		"Conformance suite on the wasm SQLite driver: 1 of 2 tests passed\n4 passed, 1 failed, 0 skipped\n"
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestCIFailsIfALongTestIsSkippedUnasked(t *testing.T) {
	t.Setenv("CI", "true")
	log, events := file(t, ""), file(t, `{"Action":"output","Package":"app","Test":"TestIsLong","Output":"    a_test.go:1: a long test\n"}
{"Action":"skip","Package":"app","Test":"TestIsLong"}`)
	if _, err := skips(t, "record", log, "cat", events); err != nil {
		t.Fatal(err)
	}
	if _, err := skips(t, "summary", log, "../../../.ci/skips"); err == nil || !strings.Contains(err.Error(), "TestIsLong") {
		t.Errorf("got %v", err)
	}
}

func TestUndeclaredSkipFailsInCI(t *testing.T) {
	t.Setenv("CI", "true")
	declared := file(t, "# a comment\n\nweb   no moon\n")
	for line, allowed := range map[string]bool{
		"cmd/internal/web\tTestA\tno moon tonight": true,
		"cmd/internal/web\tTestA\tno sun":          false,
		"internal/cobweb\tTestA\tno moon":          false,
		"app\tTestA\tonly root can":                os.Geteuid() != 0,
	} {
		if _, err := skips(t, "summary", file(t, "skipped\t"+line+"\n"), declared); (err == nil) != allowed {
			t.Errorf("%q: %v", line, err)
		}
	}
}

func TestSkipReasonIsReadFromAScript(t *testing.T) {
	for command, want := range map[string]string{"[!direct] skip 'no pooler'": "no pooler", "[!exec:git] skip": "[!exec:git]", "skip": "no reason given"} {
		output := []string{"    testscript.go:584: WORK=$WORK\n", "        > [!unix] skip\n", "        > " + command + "\n"}
		if got := reason(output); got != want {
			t.Errorf("%s: %q, want %q", command, got, want)
		}
	}
}

func TestProgressNamesThePackagesThatStillRun(t *testing.T) {
	p := progress{passed: map[string]int{}}
	if got, want := p.report(15*time.Second), "... 15s: working\n"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
	for _, e := range []event{
		{Action: "start", Package: module + "app"}, {Action: "start", Package: module + "demo"},
		{Action: "start", Package: module + "domain"}, {Action: "pass", Package: module + "app", Test: "TestA"},
		{Action: "fail", Package: module + "app", Test: "TestB"}, {Action: "fail", Package: module + "domain"},
	} {
		p.count(e)
	}
	want := "... 1m15s: packages done: 1; tests passed so far: app 1, demo 0\n"
	if got := p.report(75*time.Second + time.Millisecond); got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

// endsInput ends a command's input when something is printed.
type endsInput struct{ input *os.File }

func (e endsInput) Write(text []byte) (int, error) { return len(text), e.input.Close() }

func TestASilentCommandShowsProgress(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	read, write, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer read.Close()
	cat := exec.CommandContext(ctx, "cat")
	cat.Stdin = read
	if err := record(endsInput{write}, file(t, ""), cat, time.Millisecond); err != nil {
		t.Errorf("nothing was printed while the command ran: %v", err)
	}
}
