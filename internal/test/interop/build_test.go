//go:build unix

package interop_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/tundish-go/tundish/internal/test/programs"
	"github.com/tundish-go/tundish/internal/test/testcache"
)

// binary is one build of the program.
type binary struct{ name, path string }

// binaries are the builds that this machine can make. TestMain sets it once.
var binaries []binary

func TestMain(m *testing.M) {
	os.Exit(testcache.Run(func() int {
		code, err := buildAndRun(m)
		if err != nil {
			fmt.Fprintln(os.Stderr, "interop:", err)
			return 1
		}
		return code
	}))
}

func buildAndRun(m *testing.M) (int, error) {
	dir, err := os.MkdirTemp("", "tundish-interop-")
	if err != nil {
		return 0, err
	}
	defer os.RemoveAll(dir)
	if err := os.Chmod(dir, 0o755); err != nil { // the monkey runs the programs as other users
		return 0, err
	}
	for _, driver := range slices.Backward(programs.Drivers()) { // cmd/tundish prefers the cgo build, so these prefer the other
		if err := build(dir, driver); err != nil {
			return 0, err
		}
	}
	if err := programs.Compile(filepath.Join(dir, "receiver"), "./receiver", binaries[0].name); err != nil {
		return 0, err
	}
	return m.Run(), nil
}

// build puts both programs and the tool of one build into dir.
func build(dir, driver string) error {
	path := filepath.Join(dir, "tundish-"+driver)
	binaries = append(binaries, binary{driver, path})
	return errors.Join(programs.Put(path, driver), programs.Compile(filepath.Join(dir, "hooked-"+driver), "./hooked", driver))
}

// tool is the path of a program in the folder of the builds.
func tool(t *testing.T, name string) string {
	t.Helper()
	return filepath.Join(filepath.Dir(binaries[0].path), name)
}

// mixed gives the build for the i-th of many processes, in turn.
func mixed(i int) binary { return binaries[i%len(binaries)] }

// onEach runs a test on every build.
func onEach(t *testing.T, test func(t *testing.T, b binary)) {
	t.Helper()
	for _, b := range binaries {
		t.Run(b.name, func(t *testing.T) { test(t, b) })
	}
}

// long reports whether the tests shall run as long as they usefully can.
func long() bool { return os.Getenv("TUNDISH_LONG") != "" }

// scale picks the usual or the long measure of something.
func scale[T any](usual, most T) T {
	if long() {
		return most
	}
	return usual
}
