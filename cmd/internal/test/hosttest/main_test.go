//go:build linux

package hosttest_test

import (
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/tundish-go/tundish/internal/test/testcache"
)

// tester is the user who runs the hosts. The number has no entry in /etc/passwd, so tundish
// takes the home folder from HOME, and each run has a default database of its own.
const tester = 54321

func TestMain(m *testing.M) {
	if os.Getenv("TUNDISH_HOSTS") == "" || os.Getenv("TUNDISH_HOSTS_ISOLATED") != "" {
		os.Exit(testcache.Run(m.Run))
	}
	if err := isolate(); err != nil {
		fmt.Fprintln(os.Stderr, "hosts:", err)
		os.Exit(1)
	}
}

// isolate runs the tests as a user without privileges, in a network that has only loopback.
// They see no other processes, and none of theirs outlives them.
func isolate() error {
	id := strconv.Itoa(tester)
	if known, err := user.LookupId(id); err == nil {
		return fmt.Errorf("the tests would use the database of %s, who has the id %s; change the constant tester", known.Username, id)
	}
	self, err := os.Open("/proc/self/exe") // its folder may be closed to the user
	if err != nil {
		return err
	}
	defer self.Close()
	script := `ip link set lo up && setpriv --ambient-caps -all --inh-caps -all /proc/self/fd/3 "$@"; exit`
	needed := []string{os.Getenv("TUNDISH_HOSTS"), os.Getenv("TUNDISH_FORGES"), os.Getenv("TUNDISH_PROGRAM"), os.Getenv("PWD")}
	if !slices.ContainsFunc(needed, func(path string) bool { return strings.HasPrefix(path, "/tmp/") }) {
		script = "mount -t tmpfs tmp /tmp && " + script // the sandbox of Codex leaves folders such as .git there
	}
	cmd := exec.Command("unshare", append([]string{
		"--map-user", id, "--map-group", id, "--keep-caps", "--net", "--pid", "--mount-proc", "--kill-child",
		"sh", "-c", script, "sh",
	}, os.Args[1:]...)...)
	cmd.Env = append(os.Environ(), "TUNDISH_HOSTS_ISOLATED=1")
	cmd.Stdout, cmd.Stderr, cmd.ExtraFiles = os.Stdout, os.Stderr, []*os.File{self}
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if os.Getuid() == 0 {
		cmd.SysProcAttr.Credential = &syscall.Credential{Uid: tester, Gid: tester}
	}
	return cmd.Run()
}

// installed is the folder of the hosts. Without one there is nothing to check.
func installed(t *testing.T) string {
	t.Helper()
	dir := os.Getenv("TUNDISH_HOSTS")
	if dir == "" {
		t.Skip("TUNDISH_HOSTS names no folder of hosts: run make hosts")
	}
	return absolute(t, dir)
}

// need is the path of an installed host's file that matches a pattern. Of several it
// is the one with the shortest path: the others are of packages for older processors
// and other C libraries.
func need(t *testing.T, pattern string) string {
	t.Helper()
	found, err := filepath.Glob(filepath.Join(installed(t), pattern))
	if err != nil || len(found) == 0 {
		t.Fatalf("a host is not installed, or only root can read it: nothing matches %s in %s (%v)", pattern, installed(t), err)
	}
	return slices.MinFunc(found, func(a, b string) int { return len(a) - len(b) })
}

func absolute(t *testing.T, path string) string {
	t.Helper()
	path, err := filepath.Abs(path)
	if err != nil {
		t.Fatal(err)
	}
	return path
}
