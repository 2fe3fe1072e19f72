// Command patches copies gojq and goldmark, applies the patches of this folder to the copies,
// and writes a go.mod that uses them. It needs Go, but neither git nor patch:
//
//	go run ./patches bin/patched
//	go build -modfile bin/patched/go.mod ./cmd/tundish
//
// A plain go build works as well. Decision 14 has the reasons.
package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: patches FOLDER")
		os.Exit(2)
	}
	if err := prepare(os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, "patches:", err)
		os.Exit(1)
	}
}

// prepare writes the patched copies and the go.mod to folder.
func prepare(folder string) error {
	out, err := exec.CommandContext(context.Background(), "go", "env", "GOMOD").Output()
	if err != nil {
		return fmt.Errorf("go env GOMOD: %w", err)
	}
	root := filepath.Dir(strings.TrimSpace(string(out)))

	var replace []byte
	for _, module := range []string{"github.com/itchyny/gojq", "github.com/yuin/goldmark"} {
		name := filepath.Base(module)
		target := filepath.Join(folder, name)
		if err := copyPatched(module, filepath.Join(root, "patches", name+"-lazy-tables.patch"), target); err != nil {
			return err
		}
		if !filepath.IsAbs(target) {
			target = "./" + target
		}
		replace = fmt.Appendf(replace, "\nreplace %s => %q\n", module, filepath.ToSlash(target))
	}

	for name, more := range map[string][]byte{"go.mod": replace, "go.sum": nil} {
		text, err := os.ReadFile(filepath.Join(root, name))
		if err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(folder, name), append(text, more...), 0o644); err != nil {
			return err
		}
	}
	return nil
}

// copyPatched copies a module to target, and applies a patch there.
func copyPatched(module, patch, target string) error {
	// The go command downloads the module if it is missing.
	out, err := exec.CommandContext(context.Background(), "go", "list", "-f", "{{.Module.Dir}}\n{{.Module.Version}}", module).Output()
	if err != nil {
		return fmt.Errorf("go list %s: %w", module, err)
	}
	source, version, _ := strings.Cut(strings.TrimSpace(string(out)), "\n")

	diff, err := os.ReadFile(patch)
	if err != nil {
		return err
	}

	if err := os.RemoveAll(target); err != nil {
		return err
	}
	if err := os.CopyFS(target, os.DirFS(source)); err != nil {
		return err
	}

	if err := apply(string(diff), target); err != nil {
		return fmt.Errorf("%s does not fit %s %s: %w; write the patch again for this version, or remove it", patch, module, version, err)
	}
	return nil
}

// apply applies a unified diff to the files in folder. Unlike patch, it requires each hunk to match
// at exactly its stated line.
func apply(diff, folder string) error {
	for _, part := range strings.Split("\n"+diff, "\n--- a/")[1:] {
		name, hunks, _ := strings.Cut(part, "\n")
		path := filepath.Join(folder, filepath.FromSlash(name))
		text, err := os.ReadFile(path)
		if os.IsNotExist(err) && strings.Contains(hunks, "\n@@ -0,0 ") { // a new file
			hunks = strings.Replace(hunks, "\n@@ -0,0 ", "\n@@ -1,0 ", 1)
			err = os.MkdirAll(filepath.Dir(path), 0o755)
		}
		if err != nil {
			return err
		}

		changed, err := applyHunks(strings.Split(hunks, "\n@@ -")[1:], strings.Split(string(text), "\n"))
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		if err := os.WriteFile(path, []byte(strings.Join(changed, "\n")), 0o644); err != nil {
			return err
		}
	}
	return nil
}

// applyHunks returns the lines of a file after the hunks are applied to old. Each hunk is its text
// after "@@ -".
func applyHunks(hunks, old []string) (changed []string, err error) {
	next := 0 // the first line of old that is not in changed yet
	for _, hunk := range hunks {
		lines := strings.Split(hunk, "\n")
		number, _, _ := strings.Cut(lines[0], ",")
		first, err := strconv.Atoi(number)
		start := first - 1 // a diff counts lines from 1
		if err != nil || start < next || start >= len(old) {
			return nil, fmt.Errorf("there is no line %s", number)
		}

		changed = append(changed, old[next:start]...)
		next = start
		for _, line := range lines[1:] {
			if line == "" {
				continue // the end of the diff
			}
			if line[0] != '+' {
				if next >= len(old) || old[next] != line[1:] {
					return nil, fmt.Errorf("line %d is not %q", next+1, line[1:])
				}
				next++
			}
			if line[0] != '-' {
				changed = append(changed, line[1:])
			}
		}
	}
	return append(changed, old[next:]...), nil
}
