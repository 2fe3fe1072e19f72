package postgres_test

import (
	"net"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/ports/storage"
)

// If the server does not accept the password, the error says where it came from, or why there
// was none.
// Rules: PG-13.2, PG-13.4
func TestRefusedPasswordErrorNamesItsSource(t *testing.T) {
	address := refuse(t)
	u, err := url.Parse(address)
	if err != nil {
		t.Fatal(err)
	}
	host, port, _ := net.SplitHostPort(u.Host)
	line := host + ":" + port + ":mail:olga:s3cret\n"
	for name, test := range map[string]struct {
		file string // its text
		mode os.FileMode
		env  string // PGPASSWORD
		from string // the address without the user
		says string
	}{
		"a wrong password":  {file: line, mode: 0o600, says: "with the password for " + host + ":" + port + ":mail in ~/.pgpass; "},
		"a wrong variable":  {env: "s3cret", says: "with the password in PGPASSWORD; "},
		"no file":           {says: "~/.pgpass does not exist; "},
		"another port":      {file: strings.Replace(line, port, "1", 1), mode: 0o600, says: "no line for " + host + ":" + port + ":mail and the user in ~/.pgpass; "},
		"others may read":   {file: line, mode: 0o644, says: "others may read ~/.pgpass, so its passwords are not used; run chmod 600"},
		"nobody is named":   {file: line, mode: 0o600, from: strings.Replace(address, "olga@", "", 1), says: "; name the user in the address"},
		"the file is named": {from: address + "&passfile=/nowhere/file", says: "the passfile of the address does not exist; "},
	} {
		t.Run(name, func(t *testing.T) {
			home := t.TempDir()
			for _, variable := range []string{"PGPASSFILE", "PGUSER", "PGSERVICE"} {
				t.Setenv(variable, "")
			}
			t.Setenv("HOME", home)
			t.Setenv("PGPASSWORD", test.env)
			if test.file != "" {
				if err := os.WriteFile(filepath.Join(home, ".pgpass"), []byte(test.file), test.mode); err != nil {
					t.Fatal(err)
				}
			}
			if test.from == "" {
				test.from = address
			}
			store, err := open(test.from)
			if err != nil {
				t.Fatal(err)
			}
			defer store.Close()
			err = store.View(t.Context(), func(storage.Reader) error { return nil })
			if domain.CodeOf(err) != domain.Denied || !strings.Contains(err.Error(), test.says) {
				t.Fatalf("code %d: %v", domain.CodeOf(err), err)
			}
			if text := err.Error(); strings.Contains(text, "olga") || strings.Contains(text, "s3cret") || strings.Contains(text, "\n") {
				t.Errorf("the error is private or long: %s", text)
			}
		})
	}
}
