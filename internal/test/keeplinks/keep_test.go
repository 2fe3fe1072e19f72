//go:build unix

// Package keeplinks holds the script with which make test avoids linking unchanged tests.
package keeplinks

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/test/short"
)

func TestOnlyAChangedTestIsLinkedAgain(t *testing.T) {
	short.Skip(t)
	script, err := filepath.Abs("keep.sh")
	if err != nil {
		t.Fatal(err)
	}
	module, kept := t.TempDir(), filepath.Join(t.TempDir(), "kept tests")
	write := func(path, text string) {
		t.Helper()
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	prints := func(want string) {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), "go", "test", "-vet=off", "-toolexec", fmt.Sprintf("sh '%s' '%s'", script, kept))
		cmd.Dir = module
		if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), want) {
			t.Fatalf("the test does not print %q: %v\n%s", want, err, out)
		}
	}
	write(filepath.Join(module, "go.mod"), "module sample\n")
	write(filepath.Join(module, "a_test.go"), "package sample\nimport \"testing\"\nfunc TestA(*testing.T) { println(word) }\n")
	write(filepath.Join(module, "a.go"), "package sample\nvar word = \"first\"\n")
	prints("first")

	path := filepath.Join(kept, "sample.test")
	if err := os.Chtimes(path, time.Time{}, time.Unix(1, 0)); err != nil {
		t.Fatal(err)
	}
	prints("first")
	if info, err := os.Stat(path); err != nil || info.ModTime().Unix() != 1 {
		t.Errorf("the unchanged test was linked again (%v)", err)
	}

	write(filepath.Join(module, "a.go"), "package sample\nvar word = \"second\"\n")
	prints("second")
}
