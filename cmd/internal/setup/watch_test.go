//go:build unix

package setup

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
)

func TestTheSearchForALoginRunsOnlyAGhThatTheLookupFinds(t *testing.T) {
	folder := t.TempDir()
	if err := os.WriteFile(filepath.Join(folder, "gh"), []byte("#!/bin/sh\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", folder)
	noVariables := func(string) string { return "" }
	filtered := searchpath.Lookup{
		StartFolder: func() string { return folder },
		NewFilter:   func(startFolders ...string) *searchpath.Filter { return searchpath.NewFilter(startFolders) },
	}

	if !HasGitHubLogin(t.Context(), searchpath.Lookup{}, noVariables) {
		t.Error("the gh on the PATH was not asked")
	}
	if HasGitHubLogin(t.Context(), filtered, noVariables) {
		t.Error("the gh in a guarded folder was asked")
	}
}
