package wiring

import (
	"os"
	"regexp"
	"testing"
)

func TestVersionIsTheNewestInTheChangelog(t *testing.T) {
	changelog, err := os.ReadFile("../../../CHANGELOG.md")
	if err != nil {
		t.Fatal(err)
	}

	newest := regexp.MustCompile(`(?m)^## (\S+)`).FindSubmatch(changelog)
	if newest == nil {
		t.Fatal("CHANGELOG.md has no heading for a version")
	}
	if printed := Program().Version; printed != string(newest[1]) {
		t.Errorf("the program prints the version %s, but CHANGELOG.md begins with %s", printed, newest[1])
	}
}
