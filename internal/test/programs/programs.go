// Package programs gives tests the real programs, as the Makefile builds them.
//
// make test links each program once, and names their folder in TUNDISH_BUILDS. Without
// that variable, they are built here.
package programs

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

const module = "github.com/tundish-go/tundish"

// Drivers returns the drivers whose builds the tests run, beginning with the one that make build
// chooses. Under -short, or without a C compiler, that is the only one. TestMain may call it.
func Drivers() []string {
	if why := noCompiler(); why != "" {
		fmt.Fprintf(os.Stderr, "NOTE: no C compiler (%s), so the cgo build is not tested\n", why)
		return []string{"wasm"}
	}
	if !flag.Parsed() {
		flag.Parse()
	}
	if testing.Short() {
		return []string{"cgo"}
	}
	return []string{"cgo", "wasm"}
}

// Put writes tundish to path, and tundish-net beside it. The driver is cgo or wasm.
func Put(path, driver string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	if folder := os.Getenv("TUNDISH_BUILDS"); folder != "" {
		built := filepath.Join(folder, "tundish-"+driver)
		return errors.Join(duplicate(built, path), duplicate(built+"-net", path+"-net"))
	}

	if err := build(path, module+"/cmd/tundish", driver); err != nil {
		return err
	}
	return build(path+"-net", module+"/cmd/tundish-net", driver)
}

// Compile builds a tool of the tests. Under make test it is kept, so that go links it only
// after a change. No two tools may have the same pkg.
func Compile(path, pkg, driver string) error {
	folder := os.Getenv("TUNDISH_BUILDS")
	if folder == "" {
		return build(path, pkg, driver)
	}
	kept := filepath.Join(folder, "tools", url.PathEscape(filepath.Clean(pkg))+"-"+driver)
	if err := errors.Join(build(kept, pkg, driver), os.MkdirAll(filepath.Dir(path), 0o755)); err != nil {
		return err
	}
	return duplicate(kept, path)
}

// build leaves the compiler's flags to GOFLAGS, so that it finds in the cache what go test has compiled.
func build(path, pkg, driver string) error {
	cgo := "CGO_ENABLED=0"
	if driver == "cgo" {
		cgo = "CGO_ENABLED=1"
	}
	cmd := exec.CommandContext(context.Background(), "go", "build", "-buildvcs=false", "-ldflags=-s", "-o", path, pkg)
	cmd.Env = append(os.Environ(), cgo)
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("building %s with %s: %w\n%s", pkg, cgo, err, out)
	}
	return nil
}

// duplicate copies a program. A link would not do: tests make hard links to it in their
// own folders, and run it as other users.
func duplicate(from, to string) error {
	program, err := os.ReadFile(from)
	if err != nil {
		return fmt.Errorf("%w; unset TUNDISH_BUILDS, or run make test", err)
	}
	return os.WriteFile(to, program, 0o755)
}

// noCompiler says why the build with cgo cannot be made; empty when it can.
func noCompiler() string {
	out, err := exec.CommandContext(context.Background(), "go", "env", "CGO_ENABLED", "CC").Output()
	lines := strings.Split(string(out), "\n")
	switch {
	case err != nil || len(lines) < 2:
		return fmt.Sprintf("go env: %v", err)
	case lines[0] != "1":
		return "CGO_ENABLED=" + lines[0]
	}
	words := strings.Fields(lines[1])
	if len(words) == 0 {
		return "CC is empty"
	}

	cmd := exec.CommandContext(context.Background(), words[0], append(words[1:], "-x", "c", "-o", os.DevNull, "-")...)
	cmd.Stdin = strings.NewReader("#include <stdlib.h>\nint main(void) { return 0; }\n")
	if err := cmd.Run(); err != nil {
		var missing *exec.Error
		if errors.As(err, &missing) {
			return missing.Error()
		}
		return fmt.Sprintf("%s: %v", lines[1], err)
	}
	return ""
}
