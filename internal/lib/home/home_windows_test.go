package home

import (
	"os/user"
	"strings"
	"testing"
)

// Rules: WIN-5.1
func TestWindowsFindsTheAccountAsEarlierReleasesDid(t *testing.T) {
	account, err := user.Current()
	if err != nil {
		t.Fatal(err)
	}
	if login := Login(); !strings.HasSuffix(account.Username, `\`+login) {
		t.Errorf("the login of %s is %q", account.Username, login)
	}

	moved := homeWith(t, ".config/tundish/config.yml")
	for variable, want := range map[string]string{"": account.HomeDir, moved: moved} {
		t.Setenv("USERPROFILE", variable)
		if got, err := Folder(); err != nil || got != want {
			t.Errorf("with USERPROFILE=%s, the home folder is %q, %v, want %q", variable, got, err, want)
		}
	}
}
