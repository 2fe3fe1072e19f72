//go:build unix

package main_test

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/tundish-go/tundish/internal/test/isolated"
)

// The scripts in testdata/reference were recorded from the program that this one
// replaces. They are copies and stay as they are.
// Rules: STO-9.1
func TestReference(t *testing.T) {
	t.Parallel()
	all := scripts(t, "reference")
	if len(all) != 66 {
		t.Fatalf("there are %d recorded scripts", len(all))
	}
	if testing.Short() { // a thousand processes fill this script's queue
		all = slices.DeleteFunc(all, func(path string) bool { return filepath.Base(path) == "scan-window.txtar" })
	}

	// The last build alternates between the drivers, if there are two.
	chosen := builds[len(builds)-1:]
	if isSlowRun() {
		chosen = builds
	}
	for _, b := range chosen {
		t.Run(b.driver, func(t *testing.T) { runScripts(t, b, all) })
	}
}

// The scripts in testdata/script cover every command, exit code and kind of bad input beyond the recorded ones.
// The second driver runs only those in which it can make a difference.
func TestScript(t *testing.T) {
	t.Parallel()
	all := scripts(t, "script")
	aboutDrivers := slices.DeleteFunc(slices.Clone(all), func(path string) bool { return !mayDependOnDriver(path) })
	eachDriver(t, func(t *testing.T, b build) {
		if b.driver == builds[0].driver || isSlowRun() {
			runScripts(t, b, all)
		} else {
			runScripts(t, b, aboutDrivers)
		}
	})
}

// mayDependOnDriver reports whether a script asks for the driver, or needs the database to be a file.
func mayDependOnDriver(script string) bool {
	return mentions(script, "driver:", "$DRIVER") || aboutFiles()[scriptName(script)] != ""
}

func scriptName(file string) string { return strings.TrimSuffix(filepath.Base(file), ".txtar") }

// isSlowRun reports whether make test-slow has started the tests. It runs every script on every build.
func isSlowRun() bool { return os.Getenv("TUNDISH_SLOW") != "" }

// scripts lists those of a folder.
func scripts(t *testing.T, folder string) []string {
	found, err := filepath.Glob(filepath.Join("testdata", folder, "*.txtar"))
	if err != nil || len(found) == 0 {
		t.Fatalf("%d scripts in %s (%v)", len(found), folder, err)
	}
	return found
}

func runScripts(t *testing.T, b build, files []string) {
	lingers := filepath.Join(t.TempDir(), "linger")
	if err := os.WriteFile(lingers, []byte(linger), 0o700); err != nil {
		t.Fatal(err)
	}
	released, err := filepath.Abs("testdata/released")
	if err != nil {
		t.Fatal(err)
	}
	sources := map[string]string{} // by the script's name
	for _, file := range files {
		sources[scriptName(file)] = file
	}
	testscript.Run(t, testscript.Params{
		Files: slices.DeleteFunc(slices.Clone(files), func(script string) bool { return hangsHere(t, script) }),
		Setup: func(env *testscript.Env) error {
			bin := filepath.Join(env.WorkDir, ".bin")
			if err := errors.Join(link(bin, b.path), os.Symlink(lingers, filepath.Join(bin, "linger"))); err != nil {
				return err
			}
			env.Setenv("PATH", bin+string(filepath.ListSeparator)+env.Getenv("PATH"))
			env.Setenv("HOME", filepath.Join(env.WorkDir, ".home")) // only root can write to the default
			env.Setenv("DRIVER", b.driver)
			env.Setenv("RELEASED", released)
			env.Setenv("TURNS_FILE", filepath.Join(bin, "turns"))
			env.Vars = append(append(env.Vars, isolated.HiddenConfiguration()), b.env...)
			if mentions(sources[strings.TrimPrefix(filepath.Base(env.WorkDir), "script-")], "--hook") {
				env.Vars = append(env.Vars, isolated.PatientHooks)
			}
			return nil
		},
		Condition: func(cond string) (bool, error) {
			if driver, ok := strings.CutPrefix(cond, "driver:"); ok {
				return driver == b.driver, nil
			}
			if cond == "direct" {
				return b.direct, nil
			}
			if cond == "mounts" {
				return exec.Command("unshare", "-rm", "mount", "--bind", "/dev/null", "/dev/null").Run() == nil, nil
			}
			return false, fmt.Errorf("unknown condition %s", cond)
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){"exits": exits, "edit": edit},
	})
}

// exits is a script command: `exits 2 tundish …` wants that exit code.
func exits(ts *testscript.TestScript, not bool, args []string) {
	if not || len(args) < 2 {
		ts.Fatalf("usage: exits CODE PROGRAM [ARGUMENT...]")
	}
	got := 0
	var failed *exec.ExitError
	if err := ts.Exec(args[1], args[2:]...); errors.As(err, &failed) {
		got = failed.ExitCode()
	} else if err != nil {
		ts.Fatalf("%v", err)
	}
	if want := args[0]; strconv.Itoa(got) != want {
		ts.Fatalf("exit code %d, want %s", got, want)
	}
}

// edit is a script command: `edit s/a/b/ FILE` is sed -i, whose arguments differ between systems.
func edit(ts *testscript.TestScript, not bool, args []string) {
	if not || len(args) < 2 {
		ts.Fatalf("usage: edit ARGUMENT... FILE")
	}
	ts.Check(ts.Exec("sed", args...))
	ts.Check(os.WriteFile(ts.MkAbs(args[len(args)-1]), []byte(ts.ReadFile("stdout")), 0o600))
}

// mentions reports whether a script's file contains one of the words.
func mentions(script string, words ...string) bool {
	text, _ := os.ReadFile(script) // testscript reports the error
	return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(string(text), word) })
}

// hangsHere reports whether a script cannot run on this system, and records it as skipped.
func hangsHere(t *testing.T, script string) bool {
	if runtime.GOOS != "darwin" || !mentions(script, "ttyin") {
		return false
	}
	t.Run(filepath.Base(script), func(t *testing.T) { t.Skip("testscript's terminal hangs on macOS") })
	return true
}

// linger is a program for scripts with a terminal: it runs a command, and stays until the output has been read.
// testscript closes the terminal when the program ends, and drops what is unread. So linger adds more null bytes
// than a terminal holds, which it can finish only after everything before them has been read.
const linger = "#!/bin/sh\n\"$@\"; code=$?; head -c 131072 /dev/zero >/dev/tty; exit $code\n"

// link makes dir with the program in it, and under a second name that scripts
// look for when they may take minutes.
func link(dir, program string) error {
	if err := os.Mkdir(dir, 0o700); err != nil {
		return err
	}
	if isSlowRun() {
		if err := os.Symlink(program, filepath.Join(dir, "tundish-slow")); err != nil {
			return err
		}
	}
	if err := os.Symlink(program+"-net", filepath.Join(dir, "tundish-net")); err != nil {
		return err
	}
	return os.Symlink(program, filepath.Join(dir, "tundish"))
}
