package db

import (
	"path/filepath"
	"testing"

	"github.com/tundish-go/tundish/internal/lib/home"
)

// Hooks may have no HOME. The password file is then in the home folder of the account.
// Rules: PG-13.4
func TestPasswordFileIsFoundWithoutHOME(t *testing.T) {
	for _, variable := range []string{"PGPASSFILE", "PGSERVICE", "HOME"} {
		t.Setenv(variable, "")
	}
	homeFolder, err := home.Folder()
	if err != nil {
		t.Fatal(err)
	}
	check := func(text, want string) {
		t.Helper()
		at, err := parseAddress(text)
		if err != nil {
			t.Fatal(err)
		}
		if at.passfile.path != want {
			t.Errorf("%s: the password file is %s, want %s", text, at.passfile.path, want)
		}
	}
	check("postgres://db/mail", filepath.Join(homeFolder, ".pgpass"))
	t.Setenv("HOME", "/elsewhere")
	check("postgres://db/mail", "/elsewhere/.pgpass")
	t.Setenv("PGPASSFILE", "/variable")
	check("postgres://db/mail", "/variable")
	check("postgres://db/mail?passfile=/address", "/address")
}
