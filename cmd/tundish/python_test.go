//go:build unix

package main_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// The Python package works from its sources with the real program, also after a fork and
// when its child is killed. make python tests the rest.
func TestPythonPackageWorksWithTheRealProgram(t *testing.T) {
	if err := exec.Command("python3", "-c", "import sys; sys.exit(sys.version_info < (3, 10))").Run(); err != nil {
		if os.Getenv("CI") == "true" {
			t.Fatal("CI needs Python 3.10 or newer:", err)
		}
		t.Skip("there is no Python 3.10 or newer:", err)
	}
	const script = `
import os, sys, tundish
with tundish.open(sys.argv[1], name="w", program=sys.argv[2]) as box:
    box.publish("q", {"n": 1})
    if (pid := os.fork()) == 0:
        box.publish("q", 2)
        os._exit(0)
    os.waitpid(pid, 0)
    box._core.child.process.kill()
    box.publish("q", 3)
    for mail in box.pull("s"):
        mail.ack()
        print(mail.id, mail.payload)
`
	eachDriver(t, func(t *testing.T, b build) {
		dir := t.TempDir()
		run(t, b, dir, "", "subscribe", "s", "--as", "w", "--queue", "q", "--consume", "on-ack")
		cmd := exec.CommandContext(t.Context(), "python3", "-B", "-c", script, filepath.Join(dir, "t.db"), b.path)
		cmd.Env = append(os.Environ(), "PYTHONPATH="+filepath.Join("..", "..", "python"), "HOME="+dir)
		var stderr strings.Builder
		cmd.Stderr = &stderr
		out, err := cmd.Output()
		if want := "1 {'n': 1}\n2 2\n3 3\n"; err != nil || string(out) != want {
			t.Errorf("%v: %s; want %s\n%s", err, out, want, &stderr)
		}
	})
}
