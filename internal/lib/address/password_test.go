package address

import (
	"net/url"
	"strings"
	"testing"
)

// Rules: SRV-1.6
func TestCutPasswordSeparatesItFromTheAddress(t *testing.T) {
	for text, want := range map[string][2]string{
		"olga:s3cret@db:6543/mail?pgbouncer=true": {"olga@db:6543/mail?pgbouncer=true", "s3cret"},
		"olga:a%3Fb+c@db":                         {"olga@db", "a?b+c"},
		"olga:a/b#c@d:100%@db/mail":               {"olga@db/mail", "a/b#c@d:100%"},
		"olga:@db/mail":                           {"olga@db/mail", ""},
		"db/mail?password=a+b%26&user=olga":       {"db/mail?user=olga", "a+b&"},
		"db:5432/mail?user=olga@corp":             {"db:5432/mail?user=olga@corp", ""},
	} {
		if rest, password, err := CutPassword("postgres://" + text); rest != "postgres://"+want[0] || password != want[1] || err != nil {
			t.Errorf("%s gives %s and %q: %v", text, rest, password, err)
		}
	}
}

// Rules: SRV-1.5
func TestWithoutPasswordKeepsEverythingElse(t *testing.T) {
	for text, want := range map[string]string{
		"postgres://olga@db/mail?schema=a%20b&user=olga": "postgres://olga@db/mail?schema=a%20b&user=olga",
		"/home/olga@corp/12:00.db":                       "/home/olga@corp/12:00.db",
		"postgres://olga:s3cret@db/mail":                 "postgres://olga@db/mail",
		"postgres://db/mail?user=olga&password=s3cret":   "postgres://db/mail?user=olga",
		"postgres://olga:s3?cret@db/mail":                "postgres://…",
		"postgres://db/mail?sslpassword=s3cret":          "postgres://…",
		"host=db password=s3cret":                        "host=db password=…",
	} {
		if got := WithoutPassword(text); got != want {
			t.Errorf("%s gives %s, want %s", text, got, want)
		}
	}
}

// An encoded password comes out whole. Any other one is cut out or refused.
func FuzzCutPassword(f *testing.F) {
	for _, seed := range []string{"s3cret", "s3?cret", "s3@c?r=et", "3?a=b", "3/x?a=b", "%zz#", "?password="} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, password string) {
		const place, want = "@db/mail?sslmode=require", "postgres://olga@db/mail?sslmode=require"
		if rest, got, err := CutPassword("postgres://" + url.UserPassword("olga", password).String() + place); rest != want || got != password {
			t.Errorf("encoded: %s and %q: %v", rest, got, err)
		}
		if rest, _, err := CutPassword("postgres://olga:" + password + place); err == nil && rest != want {
			t.Errorf("as it is: %s", rest)
		}
	})
}

func TestFileNamesOfAddressesAreShortAndDistinct(t *testing.T) {
	long := "postgres://olga@db/mail?sslrootcert=" + strings.Repeat("/folder", 40)
	if a, b := FileName(long+"a"), FileName(long+"b"); a == b || len(a) > 250 {
		t.Errorf("long addresses have the names %s and %s", a, b)
	}
	if got := FileName("postgres://olga@db/mail"); got != "postgres:%2F%2Fdb%2Fmail" {
		t.Errorf("a short one has %s", got)
	}
}

// Rules: SRV-1.6
func TestTyposShowNoPassword(t *testing.T) {
	for _, text := range []string{"db/mail&password=s3cret", "db/mail?password=a&s3cret"} {
		if rest, _, err := CutPassword("postgres://" + text); err == nil || strings.Contains(err.Error(), "s3cret") {
			t.Errorf("%s gives %s: %v", text, rest, err)
		}
	}
	for path, refused := range map[string]bool{
		"postgres:/olga:s3cret@db/mail": true, "postgresql//olga:s3cret@db/mail": true, "psql 'postgres://db/mail'": true,
		"postgresql@17/mail.db": false, "/home/olga@corp/12:00.db": false,
	} {
		if err := CheckPath(path, path); (err != nil) != refused {
			t.Errorf("%s: %v", path, err)
		}
	}
}

// Rules: SRV-1.1
func TestConnectionStringIsNoPath(t *testing.T) {
	for path, refused := range map[string]bool{
		"host=db dbname=shop": true, "host=/run/postgresql": true, "sslmode=require dbname = shop": true, "service=shop": true,
		"./host=db": false, "/data/my user=1/t.db": false, "day=3/t.db": false, "host": false,
	} {
		if err := CheckPath(path, path); (err != nil) != refused {
			t.Errorf("%s: %v", path, err)
		}
	}
}
