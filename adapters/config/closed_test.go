package config

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Rules: CFG-2.12
func TestClosedHomeFolderGetsARemedy(t *testing.T) {
	folder := filepath.Join(t.TempDir(), "home")
	if err := os.Mkdir(folder, 0); err != nil {
		t.Fatal(err)
	}
	if _, err := os.ReadDir(folder); err == nil {
		t.Skip("this user can read any folder")
	}

	_, err := Load("", func() (string, error) { return folder, nil })
	if err == nil || !strings.Contains(err.Error(), "--config") {
		t.Errorf("want an error that names --config, got %v", err)
	}
}
