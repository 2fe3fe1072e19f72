//go:build unix && !darwin

package home

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Rules: CFG-1.2
func TestPasswdEntryIsFoundByUserID(t *testing.T) {
	const passwd = "# comment:x:7:7::/wrong:\nroot:x:0:0:root:/root:/bin/sh\nshort:x:7\n\nann:x:7:100:Ann,,,:/home/ann:/bin/zsh\nbob:x:77:100::/home/bob:\n"
	for uid, want := range map[int][2]string{0: {"root", "/root"}, 7: {"ann", "/home/ann"}, 77: {"bob", "/home/bob"}, 8: {}} {
		if login, home := passwdEntry(strings.NewReader(passwd), uid); login != want[0] || home != want[1] {
			t.Errorf("the entry of %d is %q with %q, want %q", uid, login, home, want)
		}
	}
}

// The passwd entry decides; the environment is for users without one.
// Rules: CFG-1.2, CFG-1.3
func TestPasswdEntryComesBeforeHOME(t *testing.T) {
	file, err := os.ReadFile("/etc/passwd")
	if err != nil {
		t.Skip("this system has no passwd file")
	}
	_, want := passwdEntry(strings.NewReader(string(file)), os.Getuid())
	if _, err := os.Stat(want); err != nil {
		want = "/from/environment"
	}
	t.Setenv("HOME", "/from/environment")
	if got, err := Folder(); err != nil || got != want {
		t.Errorf("Folder() = %q, %v, want %q", got, err, want)
	}
	if got, err := chooseHome(""); err != nil || got != "/from/environment" {
		t.Errorf("without an entry: %q, %v", got, err)
	}
	for _, bad := range []string{"", "not/absolute"} {
		t.Setenv("HOME", bad)
		if got, err := chooseHome(""); err == nil || !strings.Contains(err.Error(), "set HOME, or name both the database and the configuration") {
			t.Errorf("with HOME=%q and no entry: %q, %v", bad, got, err)
		}
	}
}

// Rules: CFG-1.2, CFG-1.5
func TestHOMEReplacesAFolderThatDoesNotExist(t *testing.T) {
	there, other := t.TempDir(), t.TempDir()
	gone := filepath.Join(there, "nonexistent")
	for name, c := range map[string]struct{ listed, variable, want string }{
		"it exists":             {there, other, there},
		"it is missing":         {gone, other, other},
		"it is no folder":       {os.DevNull, other, other},
		"HOME is still to make": {gone, other + "/new", other + "/new"},
		"HOME is not set":       {gone, "", gone},
		"HOME is relative":      {gone, "here", gone},
	} {
		t.Setenv("HOME", c.variable)
		if got, err := chooseHome(c.listed); err != nil || got != c.want {
			t.Errorf("%s: %q, %v, want %q", name, got, err, c.want)
		}
	}
}

// A service that drops root's rights often keeps root's HOME, where it cannot read a configuration.
// Rules: CFG-1.5
func TestHOMEOfAnotherUserIsIgnored(t *testing.T) {
	if os.Getuid() == 0 {
		t.Skip("root may write everywhere")
	}
	closed := filepath.Join(t.TempDir(), "closed")
	if err := os.Mkdir(closed, 0o500); err != nil {
		t.Fatal(err)
	}
	t.Setenv("HOME", closed)
	gone := filepath.Join(t.TempDir(), "nonexistent")
	if got, err := chooseHome(gone); err != nil || got != gone {
		t.Errorf("homeOr = %q, %v, want %q", got, err, gone)
	}
}
