package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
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

func TestRecord(t *testing.T) {
	const sample = "internal/test/skips/testdata/sample"
	log := file(t, "")
	out, err := skips(t, "record", log, "go", "test", "-json", "-vet=off", "./testdata/sample")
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

func TestUndeclaredSkipFailsInCI(t *testing.T) {
	t.Setenv("CI", "true")
	declared := file(t, "# a comment\n\nweb   no moon\n")
	for line, allowed := range map[string]bool{
		"internal/web\tTestA\tno moon tonight": true,
		"internal/web\tTestA\tno sun":          false,
		"internal/cobweb\tTestA\tno moon":      false,
		"app\tTestA\tonly root can":            os.Geteuid() != 0,
	} {
		if _, err := skips(t, "list", file(t, line+"\n"), declared); (err == nil) != allowed {
			t.Errorf("%q: %v", line, err)
		}
	}
}

func TestReasonOfScript(t *testing.T) {
	for command, want := range map[string]string{"[!direct] skip 'no pooler'": "no pooler", "[!exec:git] skip": "[!exec:git]", "skip": "no reason given"} {
		output := []string{"    testscript.go:584: WORK=$WORK\n", "        > [!unix] skip\n", "        > " + command + "\n"}
		if got := reason(output); got != want {
			t.Errorf("%s: %q, want %q", command, got, want)
		}
	}
}
