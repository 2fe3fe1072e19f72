package db

import "testing"

// Servers on other machines must prove their names, unless somebody has chosen otherwise.
// Rules: PG-13.3
func TestRemoteServersMustProveTheirNames(t *testing.T) {
	for text, want := range map[string]struct{ encrypted, verified, optional bool }{
		"postgres://db.example/mail":                              {true, true, false},
		"postgres://10.0.0.1/mail":                                {true, true, false},
		"postgres://db.example/mail?sslmode=require":              {true, false, false},
		"postgres://db.example/mail?sslmode=prefer":               {true, false, true},
		"postgres://db.example/mail?sslmode=disable":              {false, false, false},
		"postgres://localhost/mail":                               {true, false, true},
		"postgres://127.0.0.1/mail":                               {true, false, true},
		"postgres:///mail?host=/run/postgresql":                   {false, false, false},
		"postgres://localhost,db.example/mail":                    {true, true, false},
		"postgres://localhost,127.0.0.1/mail":                     {true, false, true},
		"postgres://db.example/mail?host=db.example&schema=a%20b": {true, true, false},
	} {
		at, err := parseAddress(text)
		if err != nil {
			t.Errorf("%s: %v", text, err)
			continue
		}
		tls := at.config.TLSConfig
		encrypted, verified := tls != nil, tls != nil && !tls.InsecureSkipVerify && tls.ServerName != ""
		optional := len(at.config.Fallbacks) > 0 && at.config.Fallbacks[0].TLSConfig == nil
		if encrypted != want.encrypted || verified != want.verified || optional != want.optional {
			t.Errorf("%s: encrypted %t, verified %t, optional %t", text, encrypted, verified, optional)
		}
		if at.config.ConnectTimeout != connectTimeout {
			t.Errorf("%s: the server may take %s", text, at.config.ConnectTimeout)
		}
	}
}

// It is the same for a host that is tried after one on this machine.
// Rules: PG-13.3
func TestFallbackHostsMustProveTheirNames(t *testing.T) {
	for _, text := range []string{"postgres://localhost,db.example/mail", "postgres:///mail?host=/run/postgresql,db.example"} {
		at, err := parseAddress(text)
		if err != nil {
			t.Fatal(err)
		}
		found := false
		for _, host := range at.config.Fallbacks {
			if host.Host != "db.example" {
				continue
			}
			found = true
			if host.TLSConfig == nil || host.TLSConfig.InsecureSkipVerify || host.TLSConfig.ServerName == "" {
				t.Errorf("%s: the second server need not prove its name", text)
			}
		}
		if !found {
			t.Errorf("%s: the second server is missing", text)
		}
	}
}

// Rules: SRV-1.1
func TestAddressNeedsNoSlashBeforeItsParameters(t *testing.T) {
	for _, text := range []string{
		"postgresql://?host=db.example&dbname=shop&user=olga", "postgres://olga@?host=db.example&dbname=shop", "postgres://olga@db.example?dbname=shop",
	} {
		at, err := parseAddress(text)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		if c := at.config; c.Host != "db.example" || c.Database != "shop" || c.User != "olga" {
			t.Errorf("%s: the host is %q, the database %q and the user %q", text, c.Host, c.Database, c.User)
		}
	}
}
