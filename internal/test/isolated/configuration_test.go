//go:build unix

package isolated

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/tundish-go/tundish/adapters/config"
	"github.com/tundish-go/tundish/internal/lib/home"
)

func TestTheContributorsConfigurationIsHidden(t *testing.T) {
	if file, err := config.File("", home.Folder); err != nil || filepath.Dir(file) != os.Getenv(hiddenVariable) {
		t.Errorf("the configuration is %s (%v), but %s", file, err, HiddenConfiguration())
	}

	folder := t.TempDir()
	file := filepath.Join(folder, "config.yml")
	if err := os.WriteFile(file, []byte("format: 1\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for hidden, wantFound := range map[string]bool{folder: false, t.TempDir(): true, "": true} {
		t.Setenv(hiddenVariable, hidden)
		if _, err := config.Load(file, home.Folder); (err == nil) != wantFound {
			t.Errorf("with %q hidden: %v", hidden, err)
		}
	}
}
