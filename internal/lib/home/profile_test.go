package home

import (
	"os"
	"path/filepath"
	"testing"
)

// homeWith returns a new home folder that has some empty files.
func homeWith(t *testing.T, files ...string) string {
	t.Helper()
	home := t.TempDir()
	for _, file := range files {
		path := filepath.Join(home, file)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return home
}

// Rules: WIN-5.1, WIN-5.2
func TestWindowsPrefersUserProfileUnlessOnlyTheAccountHasAnInbox(t *testing.T) {
	const database, configuration = ".local/state/tundish/tundish.db", ".config/tundish/config.yml"
	for name, c := range map[string]struct {
		variable, account string
		wantAccount       bool
	}{
		"a new user":                        {homeWith(t), homeWith(t), false},
		"a sandbox":                         {homeWith(t, database), homeWith(t), false},
		"a sandbox with a stray inbox":      {homeWith(t, configuration), homeWith(t, database), false},
		"an account without a profile":      {homeWith(t), "", false},
		"an inbox of an earlier release":    {homeWith(t), homeWith(t, database), true},
		"an earlier release's config.yml":   {homeWith(t), homeWith(t, configuration), true},
		"no variable":                       {"", homeWith(t), true},
		"a relative path":                   {".", homeWith(t), true},
		"a variable that names nothing":     {filepath.Join(homeWith(t), "gone"), homeWith(t), true},
		"neither a variable nor an account": {"", "", true},
	} {
		want := c.variable
		if c.wantAccount {
			want = c.account
		}
		if got := chooseProfile(c.variable, func() string { return c.account }); got != want {
			t.Errorf("%s: the home folder is %q, want %q", name, got, want)
		}
	}
}
