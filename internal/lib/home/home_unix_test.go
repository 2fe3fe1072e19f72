//go:build unix && !darwin

package home

import (
	"os"
	"strings"
	"testing"
)

// Rules: CFG-1.2
func TestCFG1_PasswdEntry(t *testing.T) {
	const passwd = "# comment:x:7:7::/wrong:\nroot:x:0:0:root:/root:/bin/sh\nshort:x:7\n\nann:x:7:100:Ann,,,:/home/ann:/bin/zsh\nbob:x:77:100::/home/bob:\n"
	for uid, want := range map[int][2]string{0: {"root", "/root"}, 7: {"ann", "/home/ann"}, 77: {"bob", "/home/bob"}, 8: {}} {
		if login, home := passwdEntry(strings.NewReader(passwd), uid); login != want[0] || home != want[1] {
			t.Errorf("the entry of %d is %q with %q, want %q", uid, login, home, want)
		}
	}
}

// The passwd entry decides; the environment is for users without one.
// Rules: CFG-1.2, CFG-1.3
func TestCFG1_Home(t *testing.T) {
	file, err := os.ReadFile("/etc/passwd")
	if err != nil {
		t.Skip("this system has no passwd file")
	}
	_, want := passwdEntry(strings.NewReader(string(file)), os.Getuid())
	if want == "" {
		want = "/from/environment"
	}
	t.Setenv("HOME", "/from/environment")
	if got, err := Folder(); err != nil || got != want {
		t.Errorf("Folder() = %q, %v, want %q", got, err, want)
	}
	if got, err := homeOr(""); err != nil || got != "/from/environment" {
		t.Errorf("without an entry: %q, %v", got, err)
	}
	for _, bad := range []string{"", "not/absolute"} {
		t.Setenv("HOME", bad)
		if got, err := homeOr(""); err == nil || !strings.Contains(err.Error(), "--db") {
			t.Errorf("with HOME=%q and no entry: %q, %v", bad, got, err)
		}
	}
}
