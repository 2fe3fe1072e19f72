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

func TestSkipsAreRecordedAndListed(t *testing.T) {
	const sample = "internal/test/skips/testdata/sample"
	log := file(t, "")
	out, err := skips(t, "record", log, "go", "test", "-json", "-vet=off", "-short", "./testdata/sample")
	if err == nil || !strings.Contains(out, "wrong answer") || !strings.Contains(out, "last words") || strings.Contains(out, "chatter") {
		t.Errorf("want an error and only the output of the failures, got %v\n%s", err, out)
	}
	if _, err := skips(t, "record", log, "echo", "SKIPPED [1] test_a.py:7: no fork"); err != nil {
		t.Fatal(err)
	}

	t.Setenv("CI", "")
	want := "Skipped: 3\n  no fork\n      python test_a.py\n  no moon tonight\n      " + sample + " TestSkips\n" +
		"  only root can\n      " + sample + " TestNeedsRoot/sub\n"
	if got, err := skips(t, "list", log, os.DevNull); err != nil || got != want {
		t.Errorf("list: %v\n%s\nwant\n%s", err, got, want)
	}
	want = "-run ^(TestNeedsRoot)$ ./" + sample + "\n"
	if got, err := skips(t, "root", log); err != nil || got != want {
		t.Errorf("root: %q, %v; want %q", got, err, want)
	}
}

func TestCIFailsIfALongTestIsSkippedUnasked(t *testing.T) {
	t.Setenv("CI", "true")
	log, events := file(t, ""), file(t, `{"Action":"output","Package":"app","Test":"TestIsLong","Output":"    a_test.go:1: a long test\n"}
{"Action":"skip","Package":"app","Test":"TestIsLong"}`)
	if _, err := skips(t, "record", log, "cat", events); err != nil {
		t.Fatal(err)
	}
	if _, err := skips(t, "list", log, "../../../.ci/skips"); err == nil || !strings.Contains(err.Error(), "TestIsLong") {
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
		if _, err := skips(t, "list", file(t, line+"\n"), declared); (err == nil) != allowed {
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
