package main_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// openFiles returns what the descriptors of a process lead to.
func openFiles(id int) (targets []string) {
	links, _ := filepath.Glob("/proc/" + strconv.Itoa(id) + "/fd/*")
	for _, link := range links {
		target, _ := os.Readlink(link)
		targets = append(targets, target)
	}
	return targets
}

// A waiter keeps the folder of the database open only for its alarm. The signal of that alarm
// must not end it.
// Rules: WAKE-2.3, WAKE-2.6
func TestAWaiterSleepsOnTheFolderOfTheDatabaseWithoutInotify(t *testing.T) {
	eachDriver(t, func(t *testing.T, b build) {
		t.Parallel()
		dir, err := filepath.EvalSymlinks(t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		run(t, b, dir, "", "subscribe", "s", "--as", "a", "--queue", "q")
		host := exec.CommandContext(t.Context(), "sleep", "600")
		if err := host.Start(); err != nil {
			t.Fatal(err)
		}
		defer func() { _, _ = host.Process.Kill(), host.Wait() }()

		w := waitFor(t, b, dir, host, "one")
		tick := time.Tick(10 * time.Millisecond)
		for until := time.Now().Add(time.Minute); !slices.Contains(openFiles(w.Process.Pid), dir); <-tick {
			if time.Now().After(until) {
				t.Fatalf("it has set no alarm; its files are %q", openFiles(w.Process.Pid))
			}
		}
		if slices.Contains(openFiles(w.Process.Pid), "anon_inode:inotify") {
			t.Error("it has an instance of inotify")
		}

		run(t, b, dir, "", "publish", "q", `"the build has failed"`)
		if w.end(t, 10); !strings.Contains(w.text.String(), "the build has failed") {
			t.Errorf("it woke the session with %q", &w.text)
		}
	})
}
