package db

import (
	"crypto/tls"
	"net/url"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
)

// Rules: PG-13.4, PG-13.5
func TestParametersAreDecodedAsByLibpq(t *testing.T) {
	file := filepath.Join(t.TempDir(), "a b+c;d")
	if err := os.WriteFile(file, []byte("*:*:*:*:s3cret\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PGPASSWORD", "")
	t.Setenv("PGPASSFILE", file)
	const server = "postgres://db.example,other.example/mail?ssl_min_protocol_version=TLSv1.3"
	encoded := strings.ReplaceAll(file, " ", "%20")
	for _, text := range []string{server, server + "&passfile=" + encoded} {
		at, err := parseAddress(text)
		if err != nil {
			t.Fatal(err)
		}
		if c := at.config; c.Password != "s3cret" || c.TLSConfig.MinVersion != tls.VersionTLS13 || c.Fallbacks[0].TLSConfig.MinVersion != tls.VersionTLS13 {
			t.Errorf("%s gives %+v", text, c)
		}
	}
	if _, err := parseAddress(server + "&sslrootcert=" + encoded + ".crt"); err == nil || !strings.Contains(err.Error(), file+".crt") {
		t.Errorf("a missing certificate: %v", err)
	}
}

// Rules: PG-13.1, PG-13.6
func TestSettingsOfAServicesOwnSessionsAreDropped(t *testing.T) {
	const server = "postgres://localhost/app?"
	for _, parameter := range []string{
		"timezone=UTC", "TimeZone=Europe/Berlin", "Timezone=America%2FNew_York", "statement_timeout=30000", "lock_timeout=5s",
		"transaction_timeout=1min", "idle_in_transaction_session_timeout=1min", "idle_session_timeout=1h",
	} {
		at, err := parseAddress(server + parameter + "&schema=team")
		if err != nil {
			t.Errorf("%s: %v", parameter, err)
			continue
		}
		name, _, _ := strings.Cut(parameter, "=")
		if _, isSent := at.config.RuntimeParams[name]; isSent || at.schema != "team" {
			t.Errorf("%s gives the settings %v and the schema %q", parameter, at.config.RuntimeParams, at.schema)
		}
	}

	for _, name := range []string{"search_path", "Schema", "schmea", "statement_timeouts", "role"} {
		if _, err := parseAddress(server + "timezone=UTC&" + name + "=team"); err == nil || !strings.Contains(err.Error(), `"`+name+`"`) {
			t.Errorf("want an error that names %s, got %v", name, err)
		}
	}
}

func FuzzParameters(f *testing.F) {
	f.Add("options=-c%20a%3Db+c;d&sslmode=require&keepalives")
	f.Fuzz(func(t *testing.T, raw string) {
		query, err := readParameters(raw)
		if err != nil {
			query = url.Values{"options": {raw}}
		}
		if again, err := readParameters(encodeParameters(query)); err != nil || !reflect.DeepEqual(again, query) {
			t.Errorf("%q came back as %q: %v", query, again, err)
		}
	})
}
