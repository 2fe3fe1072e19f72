package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestPatchIsAppliedOrRefused(t *testing.T) {
	const diff = "Subject: a change\n\n--- a/x\n+++ b/x\n@@ -2,2 +2,3 @@\n two\n-three\n+3\n+3.5\n@@ -5,2 +6,1 @@\n-five\n six\n"
	for name, test := range map[string]struct{ text, want, fault string }{
		"fits":         {"one\ntwo\nthree\nfour\nfive\nsix\nseven\n", "one\ntwo\n3\n3.5\nfour\nsix\nseven\n", ""},
		"another line": {"one\ntwo\n3\nfour\nfive\nsix\n", "", `x: line 3 is not "three"`},
		"moved":        {"zero\none\ntwo\nthree\nfour\nfive\nsix\n", "", `x: line 2 is not "two"`},
		"too short":    {"one\ntwo\nthree", "", "x: there is no line 5"},
	} {
		t.Run(name, func(t *testing.T) {
			folder := t.TempDir()
			path := filepath.Join(folder, "x")
			if err := os.WriteFile(path, []byte(test.text), 0o600); err != nil {
				t.Fatal(err)
			}
			err := apply(diff, folder)
			if test.fault != "" {
				if err == nil || !strings.Contains(err.Error(), test.fault) {
					t.Errorf("the error is %v, want %q", err, test.fault)
				}
				return
			}
			if got, readErr := os.ReadFile(path); err != nil || readErr != nil || string(got) != test.want {
				t.Errorf("%v, %v, %q", err, readErr, got)
			}
		})
	}
}

func TestApplyCreatesAFileOnce(t *testing.T) {
	const diff = "--- a/new/x\n+++ b/new/x\n@@ -0,0 +1,2 @@\n+one\n+two\n"
	folder := t.TempDir()
	if err := apply(diff, folder); err != nil {
		t.Fatal(err)
	}
	if apply(diff, folder) == nil {
		t.Error("an existing file was accepted")
	}
	if got, err := os.ReadFile(filepath.Join(folder, "new", "x")); string(got) != "one\ntwo\n" {
		t.Errorf("the file has %q (%v)", got, err)
	}
}
