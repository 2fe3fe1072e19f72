//go:build unix

package main_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/internal/test/programs"
)

// build is one build of the real program.
type build struct {
	driver string // cgo, wasm, or turns: every command by another of the two
	path   string
	env    []string // what the program needs in its environment
	direct bool     // to the server, without a pooler
}

// builds are made once for all tests of the package.
var builds []build

func TestMain(m *testing.M) {
	code := 1
	func() {
		dir, err := os.MkdirTemp("", "tundish-builds-")
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			return
		}
		defer os.RemoveAll(dir)
		if builds, err = makeBuilds(dir); err != nil {
			fmt.Fprintln(os.Stderr, err)
			return
		}
		code = m.Run()
	}()
	os.Exit(code)
}

func makeBuilds(dir string) ([]build, error) {
	wasm := build{driver: "wasm", path: filepath.Join(dir, "wasm", "tundish")}
	if err := programs.Put(wasm.path, "wasm"); err != nil {
		return nil, err
	}
	if why := programs.NoCompiler(); why != "" {
		fmt.Fprintf(os.Stderr, "NOTE: no C compiler (%s): the cgo half of the command tests does not run\n", why)
		return []build{wasm}, nil
	}
	cgo := build{driver: "cgo", path: filepath.Join(dir, "cgo", "tundish")}
	if err := programs.Put(cgo.path, "cgo"); err != nil {
		return nil, err
	}
	turns := build{driver: "turns", path: filepath.Join(dir, "turns", "tundish")}
	turns.env = []string{"TURNS_BUILDS=" + strings.Join([]string{cgo.path, wasm.path}, string(filepath.ListSeparator))}
	if err := compile(turns.path, "./testdata/turns"); err != nil {
		return nil, err
	}
	return []build{cgo, wasm, turns}, nil
}

// compile builds a tool of the tests, without cgo.
func compile(path, pkg string) error { return programs.Compile(path, pkg, "wasm") }

// each runs a test with every build, the mixed one too.
func each(t *testing.T, run func(t *testing.T, b build)) {
	for _, b := range builds {
		t.Run(b.driver, func(t *testing.T) { run(t, b) })
	}
}

// eachDriver runs a test with every build that is one program.
func eachDriver(t *testing.T, run func(t *testing.T, b build)) {
	each(t, func(t *testing.T, b build) {
		if b.driver != "turns" {
			run(t, b)
		}
	})
}
