package librarytest

import (
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"testing"
)

// go test compiles each example, and compares what it prints with its comment "Output". The files lie outside the
// module, so they can import only what a user can.
func TestExamplesOfTheLastReleaseStillWork(t *testing.T) {
	docs := lastEdition(t)
	examples := map[string][]string{} // by their folders
	for name := range strings.FieldsSeq(stdoutOf(t, git(t, "ls-tree", "-r", "--name-only", docs.commit))) {
		isExample, _ := path.Match("example*_test.go", path.Base(name))
		if isExample && !strings.Contains(name, "internal/") {
			examples[path.Dir(name)] = append(examples[path.Dir(name)], name)
		}
	}
	if len(examples["."]) == 0 {
		t.Fatalf("the root package has no examples: %v", examples)
	}

	for folder, names := range examples {
		t.Run(folder, func(t *testing.T) {
			if folder == cgoDriver && !hasCgo(t) {
				t.Skip("no C compiler")
			}

			args, copies := []string{"test", "-v", "-count=1", "-vet=off", "-buildvcs=false"}, t.TempDir()
			for _, name := range names {
				file := filepath.Join(copies, path.Base(name))
				check(os.WriteFile(file, []byte(docs.read(t, name)), 0o600))
				args = append(args, file)
			}

			if out := stdoutOf(t, exec.CommandContext(t.Context(), "go", args...)); !strings.Contains(out, "--- PASS: Example") {
				t.Errorf("no example has run:\n%s", out)
			}
		})
	}
}

// cgoDriver is the only documented package that needs a C compiler.
const cgoDriver = "adapters/sqlite_cgo"

func hasCgo(t *testing.T) bool {
	return stdoutOf(t, exec.CommandContext(t.Context(), "go", "env", "CGO_ENABLED")) == "1\n"
}
