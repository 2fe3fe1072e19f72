package config

import (
	"path/filepath"
	"strings"
	"testing"
)

// Rules: CFG-1.6
func TestVariableIsNotedOnlyIfItPointsElsewhere(t *testing.T) {
	home := t.TempDir()
	database := filepath.Join(home, "t.db")
	for _, row := range []struct {
		variable, value, file string
		isNoted               bool
	}{
		{"TUNDISH_DB", "postgres://ann:secret@db/mail", "", true},
		{"TUNDISH_DB", "other.db", "c.yml", true},
		{"TUNDISH_DB", "", "", false},
		{"TUNDISH_DB", "~/t.db", "", false},
		{"TUNDISH_DATABASE", "other.db", "", true},
		{"TUNDISH_CONFIG", "other.yml", "", true},
		{"TUNDISH_CONFIG", "other.yml", "other.yml", false},
		{"HOME", t.TempDir(), "", true},
		{"HOME", t.TempDir(), "c.yml", false},
		{"HOME", home + "/", "", false},
	} {
		getenv := func(name string) string { return map[string]string{row.variable: row.value}[name] }
		note := IgnoredVariable(database, row.file, getenv, func() (string, error) { return home, nil })
		if (note != "") != row.isNoted || row.isNoted && (!strings.HasPrefix(note, row.variable+" ") || strings.Contains(note, row.value)) {
			t.Errorf("%+v: %q", row, note)
		}
	}
}
