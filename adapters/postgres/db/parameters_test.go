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
