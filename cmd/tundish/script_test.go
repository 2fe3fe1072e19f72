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
	// A thousand processes fill the queue of one script. Those of both builds do it in turn.
	quick := slices.DeleteFunc(slices.Clone(all), func(path string) bool { return filepath.Base(path) == "scan-window.txtar" })
	each(t, func(t *testing.T, b build) {
		if b.driver == "turns" || len(builds) == 1 && !testing.Short() {
			runScripts(t, b, all)
		} else {
			runScripts(t, b, quick)
		}
	})
}

// The scripts in testdata/script cover every command, exit code and kind of bad
// input beyond the recorded ones.
func TestScript(t *testing.T) {
	t.Parallel()
	all := scripts(t, "script")
	eachDriver(t, func(t *testing.T, b build) { runScripts(t, b, all) })
}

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
			env.Setenv("TURNS_FILE", filepath.Join(bin, "turns"))
			env.Vars = append(append(env.Vars, isolated.HiddenConfiguration()), b.env...)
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

// hangsHere reports whether a script cannot run on this system, and records it as skipped.
func hangsHere(t *testing.T, script string) bool {
	if text, _ := os.ReadFile(script); runtime.GOOS != "darwin" || !strings.Contains(string(text), "ttyin") {
		return false
	}
	t.Run(filepath.Base(script), func(t *testing.T) { t.Skip("testscript's terminal hangs on macOS") })
	return true
}

// linger is a program for scripts with a terminal: it runs a command, and stays for a
// moment. testscript closes the terminal when the program ends, and what nobody has
// read of it by then is gone.
const linger = "#!/bin/sh\n\"$@\"; code=$?; sleep 0.3; exit $code\n"

// link makes dir with the program in it, and under a second name that scripts
// look for when they may take minutes.
func link(dir, program string) error {
	if err := os.Mkdir(dir, 0o700); err != nil {
		return err
	}
	if os.Getenv("TUNDISH_SLOW") != "" {
		if err := os.Symlink(program, filepath.Join(dir, "tundish-slow")); err != nil {
			return err
		}
	}
	if err := os.Symlink(program+"-net", filepath.Join(dir, "tundish-net")); err != nil {
		return err
	}
	return os.Symlink(program, filepath.Join(dir, "tundish"))
}
