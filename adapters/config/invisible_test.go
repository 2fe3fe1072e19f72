package config

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Rules: IN-1.2, IN-1.4
func TestInvisibleMistakesAreNamed(t *testing.T) {
	path := filepath.Join(t.TempDir(), "config.yml")
	for text, want := range map[string]string{
		"format: 1\nqueues:\n\tci: {}\n":                                "line 3 has a tab",
		"format:\u00A01\nqueues: {}\n":                                  "line 1 has a no-break space",
		"format: 1\nqueues:\n\u00A0\u00A0ci: {}\n":                      "line 3 has a no-break space",
		"\uFEFF# it’s mine\nformat: 1\nqueues: {ci: {max_age: “7d”}}\n": "line 3 has a curly quote",
		"format\u200B: 1\n":                                             "line 1 has an invisible character (U+200B)",
		"\xff\xfef\x00":                                                 "iconv -f UTF-16",
	} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := Load(path, os.UserHomeDir); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q gives %v, want %q", text, err, want)
		}
	}
}
