//go:build unix

package awake

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
)

// standIns puts scripts with these names on an otherwise empty PATH. Each writes its process id and its
// arguments into the returned file, and then runs rest.
func standIns(t *testing.T, rest string, names ...string) (log string) {
	t.Helper()
	folder := t.TempDir()
	log = filepath.Join(folder, "log")
	for _, name := range names {
		if err := os.WriteFile(filepath.Join(folder, name), fmt.Appendf(nil, "#!/bin/sh\necho $$ \"$@\" >>'%s'\n%s\n", log, rest), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", folder)
	return log
}

func eventually(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !holds(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("still waiting for " + what)
		}
	}
}

// Rules: WATCH-16.2
func TestEachLinuxGetsTheProgramThatItsDesktopHeeds(t *testing.T) {
	standIns(t, "", "systemd-inhibit", "gnome-session-inhibit")
	for _, c := range []struct {
		variables map[string]string
		want      string
	}{
		{nil, ""},
		{map[string]string{"DISPLAY": ":0", "XDG_CURRENT_DESKTOP": "KDE"}, "systemd-inhibit"},
		{map[string]string{"DISPLAY": ":0", "XDG_CURRENT_DESKTOP": "ubuntu:GNOME"}, "gnome-session-inhibit"},
		{map[string]string{"DISPLAY": ":0", "WSL_DISTRO_NAME": "Ubuntu"}, ""},
	} {
		if got := Program(func(name string) string { return c.variables[name] }); got != c.want {
			t.Errorf("with %v it uses %q, want %q", c.variables, got, c.want)
		}
	}
}

// Rules: WATCH-16.2
func TestOneBoundedProgramRunsUntilTheRelease(t *testing.T) {
	for program, want := range map[string]string{
		"caffeinate":      "-i -t 3600 -w " + strconv.Itoa(os.Getpid()) + "\n",
		"systemd-inhibit": "--what=idle --who=tundish --why=Agents are at work or wait for a build timeout 3600 cat\n",

		"gnome-session-inhibit": "--inhibit suspend --app-id tundish --reason Agents are at work or wait for a build timeout 3600 cat\n",
	} {
		log := standIns(t, "read line", program)
		var hold Hold
		if err := errors.Join(hold.Keep(t.Context(), searchpath.Lookup{}, program, time.Hour), hold.Keep(t.Context(), searchpath.Lookup{}, program, time.Hour)); err != nil {
			t.Fatal(err)
		}
		var text []byte
		eventually(t, program, func() bool { text, _ = os.ReadFile(log); return len(text) > 0 })
		id, got, _ := strings.Cut(string(text), " ")
		process, _ := strconv.Atoi(id)
		if got != want || syscall.Kill(process, 0) != nil {
			t.Errorf("%s was started with %q, want %q, and must still run", program, got, want)
		}
		if hold.Release(); syscall.Kill(process, 0) == nil {
			t.Errorf("%s runs after the release", program)
		}
	}
}

// Rules: WATCH-16.2
func TestNextProgramStartsWhileTheLastOneStillRuns(t *testing.T) {
	standIns(t, "read line", "caffeinate")
	var hold Hold
	for range 3 {
		if err := hold.Keep(t.Context(), searchpath.Lookup{}, "caffeinate", time.Hour); err != nil {
			t.Fatal(err)
		}
		hold.current.started = time.Now().Add(-31 * time.Minute)
	}
	if !hold.previous.goesOn() || !hold.current.goesOn() {
		t.Error("the programs do not overlap")
	}
	if hold.Release(); hold.previous.goesOn() || hold.current.goesOn() {
		t.Error("a program runs after the release")
	}
}

// Rules: WATCH-16.2
func TestFailureOfTheProgramIsReported(t *testing.T) {
	standIns(t, "exit 3", "caffeinate")
	var hold Hold
	defer hold.Release()
	eventually(t, "the error", func() bool {
		err := hold.Keep(t.Context(), searchpath.Lookup{}, "caffeinate", time.Hour)
		return err != nil && err.Error() == "caffeinate has failed: exit status 3"
	})
}
