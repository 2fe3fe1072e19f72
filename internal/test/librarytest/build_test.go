package librarytest

import (
	"os/exec"
	"path"
	"path/filepath"
	"testing"
)

// buildFolder builds the program in a folder of this module, and returns its path.
func buildFolder(t *testing.T, folder string) (program string) {
	t.Helper()
	program = filepath.Join(t.TempDir(), path.Base(folder))
	if out, err := exec.Command("go", "build", "-C", "../../..", "-trimpath", "-o", program, "./"+folder).CombinedOutput(); err != nil {
		t.Fatalf("building %s: %v\n%s", folder, err, out)
	}
	return program
}
