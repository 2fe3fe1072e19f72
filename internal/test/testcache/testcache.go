// Package testcache keeps go test from using a cached result after the programs under test have changed.
//
// Go's cache watches the test's own code, and the files that its tests open. It sees nothing that TestMain or another
// process reads, such as the source of a program that go build compiles.
package testcache

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// Run calls runTests, and makes its result depend on every file of the module, whichever tests were selected.
// It returns the exit code for TestMain.
func Run(runTests func() int) int {
	began := time.Now()
	root, err := moduleRoot() // a test may change the working folder
	code := runTests()

	log := logOfInputs()
	if log == "" {
		return code
	}
	if err == nil && !hasUnknownPrograms() && addInputs(log, root, began) == nil {
		return code
	}

	// Without the log, go test caches nothing.
	if err := os.Remove(log); err != nil && !errors.Is(err, fs.ErrNotExist) {
		fmt.Fprintln(os.Stderr, "testcache:", err)
		return 1
	}
	return code
}

// logOfInputs returns the file from which go test learns what the tests have read. It is empty if caching is off.
func logOfInputs() string {
	for _, arg := range os.Args {
		if path, found := strings.CutPrefix(arg, "-test.testlogfile="); found {
			return path
		}
	}
	return ""
}

// hasUnknownPrograms reports whether the tests ran programs that were built earlier, and that no checksum identifies.
func hasUnknownPrograms() bool {
	return os.Getenv("TUNDISH_PROGRAM") != "" || os.Getenv("TUNDISH_BUILDS") != "" && os.Getenv("TUNDISH_BUILDS_SUM") == ""
}

func moduleRoot() (string, error) {
	folder, err := os.Getwd()
	for err == nil {
		if _, err := os.Stat(filepath.Join(folder, "go.mod")); err == nil {
			return folder, nil
		}
		if folder == filepath.Dir(folder) {
			return "", errors.New("no folder above the tests has a go.mod")
		}
		folder = filepath.Dir(folder)
	}
	return "", err
}

// addInputs appends the module's files to the log. It fails if one has changed since the tests began, because go test
// would store the result for the new file.
func addInputs(log, root string, began time.Time) error {
	inputs := []string{"getenv TUNDISH_PROGRAM", "getenv TUNDISH_BUILDS", "getenv TUNDISH_BUILDS_SUM"}
	err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() && filepath.Dir(path) == root && holdsNoSource(entry.Name()) {
			return fs.SkipDir
		}

		info, err := entry.Info()
		if err != nil {
			return err
		}
		if info.ModTime().After(began) {
			return fmt.Errorf("%s changed during the tests", path)
		}
		inputs = append(inputs, "stat "+path) // the time of a folder shows that it has gained or lost a file
		return nil
	})
	if err != nil {
		return err
	}

	file, err := os.OpenFile(log, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	_, err = file.WriteString(strings.Join(inputs, "\n") + "\n")
	return errors.Join(err, file.Close())
}

// holdsNoSource reports whether a folder at the top of the module belongs to git, or holds what make produces.
func holdsNoSource(name string) bool { return name == ".git" || name == ".cache" || name == "bin" }
