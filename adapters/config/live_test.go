package config

import (
	"os"
	"path/filepath"
	"testing"
)

// Rules: RET-5.5, SRV-3.4
func TestLiveConfigFollowsItsFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "c.yml")
	live := Follow(Config{Database: "postgres://u@db/a", Password: "first"}, file, os.UserHomeDir)
	for _, step := range []struct {
		name, text, password string
		maxItems             int64
	}{
		{"missing", "", "first", 10000},
		{"changed", "database: postgres://u:second@db/a\nqueues: {q: {max_items: 20000}}", "second", 20000},
		{"broken", "queues: {", "second", 20000},
		{"another database", "database: postgres://u:other@db/b", "second", 20000},
		{"entry removed", "database: postgres://u:third@db/a", "third", 10000},
	} {
		if step.text != "" {
			if err := os.WriteFile(file, []byte("format: 1\n"+step.text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if got := live.Retention("q"); got.MaxItems != step.maxItems || live.Password() != step.password {
			t.Errorf("%s: %+v, with the password %q", step.name, got, live.Password())
		}
	}
}
