// Package isolated makes a test binary independent of the shell that starts it. Importing it has these effects:
//
//   - The variables in variables.txt are cleared, and git reads neither the user's configuration nor the system's.
//   - On Unix, tundish finds nothing in the user's ~/.config/tundish.
//   - The flag -short is on, unless -short=false turns it off, or -run selects tests.
//
// The package short imports it, and archtest names the other tests that must. No released package may
// import it, because that would change its users' tests.
package isolated

import (
	_ "embed"
	"errors"
	"flag"
	"os"
	"os/user"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

//go:embed variables.txt
var variables string

// doneVariable tells a test binary that a test has started it, and has chosen its variables and flags.
const doneVariable = "TUNDISH_TEST_ISOLATED"

//nolint:gochecknoinits // it must precede each TestMain, and does nothing outside of tests
func init() {
	if !testing.Testing() || os.Getenv(doneVariable) != "" {
		return
	}
	if err := errors.Join(cleanEnvironment(), hideConfiguration(), defaultToShort(), os.Setenv(doneVariable, "1")); err != nil {
		panic(err)
	}
}

func cleanEnvironment() (err error) {
	if folder, _ := os.UserConfigDir(); folder != "" && os.Getenv("GOENV") == "" { // go must find its settings without XDG_CONFIG_HOME
		err = os.Setenv("GOENV", filepath.Join(folder, "go", "env"))
	}
	for _, entry := range os.Environ() {
		if name, _, _ := strings.Cut(entry, "="); isListed(name) && !isListed("!"+name) {
			err = errors.Join(err, os.Unsetenv(name))
		}
	}
	noFile := filepath.Join(os.DevNull, "none") // as root, git config --global would replace os.DevNull itself
	return errors.Join(err, os.Setenv("GIT_CONFIG_GLOBAL", noFile), os.Setenv("GIT_CONFIG_NOSYSTEM", "1"))
}

// hiddenVariable is read by internal/lib/home.
const hiddenVariable = "TUNDISH_TEST_HIDDEN_FOLDER"

// HiddenConfiguration returns the entry that a test must add if it runs tundish in an environment of its own.
func HiddenConfiguration() string { return hiddenVariable + "=" + os.Getenv(hiddenVariable) }

// PatientHooks is the entry with which a host gives its hooks a minute. Their default of two seconds would let a
// stall fail the test. It limits other pulls too, so only tests that run hooks add it.
const PatientHooks = "GAFF_TIMEOUT_MS=60000"

func hideConfiguration() error {
	home := os.Getenv("HOME")
	if account, err := user.LookupId(strconv.Itoa(os.Getuid())); err == nil {
		home = account.HomeDir
	}
	return os.Setenv(hiddenVariable, filepath.Join(home, ".config", "tundish"))
}

// isListed reports whether a pattern of variables.txt matches word.
func isListed(word string) bool {
	for line := range strings.Lines(variables) {
		patterns, _, _ := strings.Cut(line, "#")
		for pattern := range strings.FieldsSeq(patterns) {
			if matches, _ := path.Match(pattern, word); matches {
				return true
			}
		}
	}
	return false
}

// defaultToShort sets the flag before the command line is parsed, so that an explicit value wins.
func defaultToShort() error {
	selectsTests := slices.ContainsFunc(os.Args, func(arg string) bool { return strings.HasPrefix(arg, "-test.run") })
	if selectsTests {
		return nil
	}
	testing.Init()
	return flag.Set("test.short", "true")
}
