package metamorphic

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/internal/test/programs"
	"github.com/tundish-go/tundish/internal/test/testcache"
)

// builds are the paths of the workers that this machine can make, by the driver
// in them. TestMain sets it once.
var builds = map[string]string{}

func TestMain(m *testing.M) {
	os.Exit(testcache.Run(func() int {
		code, err := buildAndRun(m)
		if err != nil {
			fmt.Fprintln(os.Stderr, "metamorphic:", err)
			return 1
		}
		return code
	}))
}

func buildAndRun(m *testing.M) (int, error) {
	dir, err := os.MkdirTemp("", "tundish-metamorphic-")
	if err != nil {
		return 0, err
	}
	defer os.RemoveAll(dir)
	// Longer programs meet more, and take longer to shrink. The command line is
	// parsed later, and has the last word.
	if err := errors.Join(flag.Set("rapid.steps", "50"), flag.Set("rapid.shrinktime", "60s")); err != nil {
		return 0, err
	}
	for _, driver := range programs.Drivers() {
		if err := build(dir, driver); err != nil {
			return 0, err
		}
	}
	return pgtest.Main(m), nil
}

// build compiles the worker.
func build(dir, driver string) error {
	path := filepath.Join(dir, "worker-"+driver)
	if runtime.GOOS == "windows" {
		path += ".exe"
	}
	builds[driver] = path
	return programs.Compile(path, "./worker", driver)
}
