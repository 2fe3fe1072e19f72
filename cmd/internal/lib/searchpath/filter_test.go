//go:build unix

package searchpath_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
)

// newMachine returns a folder with the layouts of some package managers, and the project home/app. Each tool prints
// its own folder.
func newMachine(t *testing.T) (root string) {
	t.Helper()
	root = t.TempDir()
	programs := map[string]string{"home/bin/parent": "tool"}
	for _, folder := range []string{"usr/bin", "home/app/bin", "home/app2/bin", "home/.shims", "brew/Cellar/tool/bin", "nix/store/abc/bin"} {
		programs[folder+"/tool"] = "echo " + folder
	}
	for path, text := range programs {
		path = filepath.Join(root, path)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte("#!/bin/sh\n"+text+"\n"), 0o700)); err != nil {
			t.Fatal(err)
		}
	}

	for link, target := range map[string]string{
		"brew/bin/tool":     "../Cellar/tool/bin/tool",
		"home/.nix-profile": "../nix/profile",
		"nix/profile":       root + "/nix/store/abc",
		"home/app/result":   root + "/nix/store/abc",
		"home/linked/tool":  "../app/bin/tool",
		"alias":             "home/app/",
		"deep":              "home/app2",
		"home/upward/tool":  "../../deep/../app/bin/tool",
		"loop":              "loop",
		"spiral":            "spiral/in",
	} {
		link = filepath.Join(root, link)
		if err := errors.Join(os.MkdirAll(filepath.Dir(link), 0o700), os.Symlink(target, link)); err != nil {
			t.Fatal(err)
		}
	}
	return root
}

// lookupFor guards the start folders, unless they hold the home folder.
func lookupFor(root, startFolder string) searchpath.Lookup {
	return searchpath.Lookup{
		StartFolder: func() string { return startFolder },
		NewFilter:   func(folders ...string) *searchpath.Filter { return searchpath.NewFilter(folders, root+"/home") },
	}
}

// Rules: HOOK-9.1, HOOK-9.2
func TestWhichCopyOfAProgramRuns(t *testing.T) {
	root := newMachine(t)
	t.Chdir(root)
	for _, row := range []struct{ name, session, firstEntry, program, want string }{
		{"the project's", "home/app", "/home/app/bin", "tool", "usr/bin"},
		{"the project's, for a child", "home/app", "/home/app/bin", "parent", "usr/bin"},
		{"the project's, by a linked folder", "home/app", "/alias/bin", "tool", "usr/bin"},
		{"the project's, if the session has the link", "alias", "/home/app/bin", "tool", "usr/bin"},
		{"a link to the project's", "home/app", "/home/linked", "tool", "usr/bin"},
		{"a link that leaves a linked folder", "home/app", "/home/upward", "tool", "usr/bin"},
		{"a link in the project", "home/app", "/home/app/result/bin", "tool", "usr/bin"},
		{"a relative entry", "home/app", "home/.shims", "parent", "usr/bin"},
		{"a loop of links", "home/app", "/loop", "tool", "usr/bin"},
		{"a growing loop of links", "home/app", "/spiral", "tool", "usr/bin"},

		{"the user's whole path", "home/app", "/usr/bin", root + "/home/app/bin/tool", "home/app/bin"},
		{"a folder with a similar name", "home/app", "/home/app2/bin", "tool", "home/app2/bin"},
		{"Homebrew", "home/app", "/brew/bin", "tool", "brew/Cellar/tool/bin"},
		{"Nix", "home/app", "/home/.nix-profile/bin", "tool", "nix/store/abc/bin"},
		{"a shim", "home/app", "/home/.shims", "tool", "home/.shims"},
		{"a shim, for a session in the home folder", "home", "/home/.shims", "parent", "home/.shims"},
		{"Homebrew, for a session above it", ".", "/brew/bin", "tool", "brew/Cellar/tool/bin"},
		{"Homebrew, for a session in the root", "/", "/brew/bin", "tool", "brew/Cellar/tool/bin"},
		{"a session whose folder is gone", "gone", "/brew/bin", "tool", "brew/Cellar/tool/bin"},
	} {
		if filepath.IsAbs(row.firstEntry) {
			row.firstEntry = root + row.firstEntry
		}
		t.Setenv("PATH", row.firstEntry+":"+root+"/home/bin:"+root+"/usr/bin")

		lookup := lookupFor(root, row.session)
		out, err := lookup.Command(t.Context(), row.program).Output()
		if got := strings.TrimSpace(string(out)); got != row.want || err != nil {
			t.Errorf("%s: got %q (%v), want %q", row.name, got, err, row.want)
		}
	}
}

// Rules: HOOK-9.4
func TestARefusedProgramIsToldFromAMissingOne(t *testing.T) {
	root := newMachine(t)
	t.Setenv("PATH", root+"/home/app/bin")
	lookup := lookupFor(root, root+"/home/app")

	err := lookup.Command(t.Context(), "tool").Run()
	want := searchpath.RefusedError{Path: root + "/home/app/bin/tool", Folder: root + "/home/app"}
	if refused, isRefused := errors.AsType[*searchpath.RefusedError](err); !isRefused || *refused != want {
		t.Errorf("got %v, want %v", err, &want)
	}
	if err := lookup.Command(t.Context(), "other").Run(); !errors.Is(err, exec.ErrNotFound) {
		t.Errorf("a missing program gives %v", err)
	}
	if err := (searchpath.Lookup{}).Command(t.Context(), "tool").Run(); err != nil {
		t.Errorf("without a filter, got %v", err)
	}
}

// Rules: HOOK-9.3
func TestABackgroundProcessGuardsTheFolderFromWhichItHasItsPath(t *testing.T) {
	inherit := func(startFolder string) {
		lookup := lookupFor("", startFolder)
		name, value, _ := strings.Cut(lookup.BackgroundEnviron(nil)[0], "=")
		t.Setenv(name, value)
	}
	inherit("/hook")
	inherit("/poller")

	got := lookupFor("", "/notifier").StartFolders()
	if want := []string{"/notifier", "/hook"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
