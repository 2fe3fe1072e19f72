package config

import (
	"io/fs"
	"strings"
	"testing"
)

// Rules: SRV-1.2, SRV-1.6
func TestPasswordIsAllowedOnlyInAPrivateFile(t *testing.T) {
	const pasted = "postgresql://olga:s3cret@db/mail"
	c, err := parse("/c.yml", []byte("format: 1\ndatabase: "+pasted), 0o600, nil)
	if err != nil || c.Database != "postgresql://olga@db/mail" || c.Password != "s3cret" {
		t.Errorf("%q with %q: %v", c.Database, c.Password, err)
	}
	for text, mode := range map[string]fs.FileMode{
		"database: " + pasted: 0o640, "database: postgres://db?password=s3cret": 0o602,
		"database: psql '" + pasted + "'": 0o600, "database: DATABASE_URL=" + pasted: 0o600, "database: host=db password=s3cret": 0o600,
		"database:" + pasted: 0o600, pasted + ": 1": 0o600, "queues: " + pasted: 0o600, "postgres://db?password=s3cret": 0o600,
	} {
		for _, first := range []string{"", "format: 1\n"} {
			if _, err := parse("/c.yml", []byte(first+text), mode, nil); err == nil || strings.Contains(err.Error(), "s3cret") {
				t.Errorf("%q: %v", first+text, err)
			}
		}
	}
}
