package testcache

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/internal/test/short"
)

func TestMain(m *testing.M) { os.Exit(Run(m.Run)) }

// sampleTest imports nothing of its module's program, so only Run can tell go test about that.
const sampleTest = `package testcache

import (
	"os"
	"testing"
	"time"
)

func TestMain(m *testing.M) { os.Exit(Run(m.Run)) }

func TestSample(t *testing.T) {
	if os.Getenv("EDIT") != "" {
		if err := os.Chtimes("../program/main.go", time.Now(), time.Now()); err != nil {
			t.Fatal(err)
		}
	}
}
`

// The log of inputs is no documented part of Go, so this asks the real go test.
func TestResultIsCachedUntilTheModuleChanges(t *testing.T) {
	short.Skip(t)
	root := t.TempDir()
	write := func(name, text string) {
		t.Helper()
		path := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	expect := func(situation string, wantsCached bool, variables ...string) {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), "go", "test", "-vet=off", "-run=Sample", "./testcache")
		cmd.Dir = root
		cmd.Env = append(append(cmd.Environ(), "TUNDISH_BUILDS=", "TUNDISH_PROGRAM=", "TUNDISH_BUILDS_SUM="), variables...)
		out, err := cmd.CombinedOutput()
		if err != nil || strings.Contains(string(out), "(cached)") != wantsCached {
			t.Fatalf("%s: want cached to be %t, got %s (%v)", situation, wantsCached, out, err)
		}
	}

	source, err := os.ReadFile("testcache.go")
	if err != nil {
		t.Fatal(err)
	}
	write("go.mod", "module example.com/sample\n\ngo 1.24\n")
	write("testcache/testcache.go", string(source))
	write("testcache/sample_test.go", sampleTest)
	write("program/main.go", "package main\n")
	write("bin/program", "built")
	expect("the first run", false)

	write("bin/other", "built")
	expect("only bin has changed", true)

	write("program/main.go", "package main\n\nfunc main() {}\n")
	expect("the program has changed", false)

	write("new.go", "package sample\n")
	expect("a file is new", false)

	expect("the programs are built already", false, "TUNDISH_BUILDS=bin")
	expect("they may have been built again", false, "TUNDISH_BUILDS=bin")
	expect("they have a checksum", false, "TUNDISH_BUILDS=bin", "TUNDISH_BUILDS_SUM=1")
	expect("the checksum is the same", true, "TUNDISH_BUILDS=bin", "TUNDISH_BUILDS_SUM=1")
	expect("the checksum differs", false, "TUNDISH_BUILDS=bin", "TUNDISH_BUILDS_SUM=2")

	expect("the program is edited during the tests", false, "EDIT=1")
	expect("the edited program is untested", false, "EDIT=1")
}
