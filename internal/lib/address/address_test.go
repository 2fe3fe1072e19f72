package address

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain"
)

// Rules: SRV-1.1
func TestAddressesAreToldFromPaths(t *testing.T) {
	for text, want := range map[string]bool{
		"postgres://db/mail": true, "postgresql://": true, "mysql://db": true, "file:///x": true,
		"": false, "mail.db": false, "/srv/a://b": false, "C://mail.db": false, "~/x://y": false, "postgres:/db": false,
	} {
		if Is(text) != want {
			t.Errorf("%q is an address: %t", text, !want)
		}
	}
}

// Every form of a password is refused, and no refusal shows a part of it.
// Rules: SRV-1.2, SRV-1.3
func TestEveryFormOfPasswordIsRefusedAndHidden(t *testing.T) {
	for _, text := range []string{
		"postgres://olga:s3cret@db/mail", "postgres://olga:s3cret@db", "postgres://:s3cret@db/mail", "postgres://olga:s3/cret@db/mail",
		"postgres://olga:s3?cret@db/mail", "postgres://olga:3?s3cret@db/mail", "postgres://olga:s3#cret@db/mail", "postgres://olga:3#s3cret@db/mail",
		"postgres://olga:s3@cret@db/mail", "postgres://olga:%zzs3cret@db/mail", "postgres://db/mail?password=s3cret", "postgres://db/mail?PassWord=s3cret",
		"postgres://db/mail?pass%77ord=s3cret", "postgres://db/mail?sslpassword=s3cret", "postgres://db/mail?user=olga&password=s3cret",
		"postgres://olga:s3cret",
	} {
		err := Check(text)
		if domain.CodeOf(err) != domain.Invalid || strings.Contains(err.Error(), "s3") || strings.Contains(err.Error(), "olga") {
			t.Errorf("%s: the error is %v", text, err)
		}
	}
	for _, text := range []string{
		"postgres://db/mail", "postgresql://olga@db:6432/mail?schema=a%20b", "postgres:///mail?host=/run/postgresql&user=olga@corp", "postgres://",
		"postgres://[::1]:5432/mail?sslmode=disable",
	} {
		if err := Check(text); err != nil {
			t.Errorf("%s: %v", text, err)
		}
	}
}

// Rules: SRV-1.3
func TestLabelLeavesOutTheUser(t *testing.T) {
	for text, want := range map[string]string{
		"postgres://olga@db:6432/mail?schema=team&user=olga&sslmode=disable": "postgres://db:6432/mail?schema=team&sslmode=disable",
		"postgres://olga@db/mail?user=olga":                                  "postgres://db/mail",
		"postgres:///mail?us%65r=olga":                                       "postgres:///mail",
		"/srv/olga@db?user=olga":                                             "/srv/olga@db?user=olga",
	} {
		if got := Label(text); got != want {
			t.Errorf("the label of %s is %s, want %s", text, got, want)
		}
	}
	schema, rest := Schema("postgres:///mail?schema=a%20b&host=/run")
	if schema != "a b" || rest != "postgres:///mail?host=/run" {
		t.Errorf("the schema is %q, and the rest %q", schema, rest)
	}
}
