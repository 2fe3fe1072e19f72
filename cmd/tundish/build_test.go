//go:build unix

package main_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/internal/test/programs"
	"github.com/tundish-go/tundish/internal/test/testcache"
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
	os.Exit(testcache.Run(func() int {
		dir, err := os.MkdirTemp("", "tundish-builds-")
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			return 1
		}
		defer os.RemoveAll(dir)
		if builds, err = makeBuilds(dir); err != nil {
			fmt.Fprintln(os.Stderr, err)
			return 1
		}
		return m.Run()
	}))
}

func makeBuilds(dir string) (made []build, err error) {
	var paths []string
	for _, driver := range programs.Drivers() {
		path := filepath.Join(dir, driver, "tundish")
		if err := programs.Put(path, driver); err != nil {
			return nil, err
		}
		made, paths = append(made, build{driver: driver, path: path}), append(paths, path)
	}
	if len(made) == 1 {
		return made, nil
	}
	turns := build{driver: "turns", path: filepath.Join(dir, "turns", "tundish")}
	turns.env = []string{"TURNS_BUILDS=" + strings.Join(paths, string(filepath.ListSeparator))}
	return append(made, turns), programs.Compile(turns.path, "./testdata/turns", "wasm")
}

// compile builds a tool of the tests. It does so without cgo, unless the cgo build is the only one.
func compile(path, pkg string) error {
	if len(builds) == 1 {
		return programs.Compile(path, pkg, builds[0].driver)
	}
	return programs.Compile(path, pkg, "wasm")
}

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
