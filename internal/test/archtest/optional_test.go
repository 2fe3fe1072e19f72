package archtest

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// A wrapper of a store silently hides each optional port that it does not forward.
func TestOptionalPortsAreListed(t *testing.T) {
	read := func(path string) string {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	const probes = "../../../app/optional.go"
	probe := regexp.MustCompile(`(?:\.\(|\bas\[|\brequirePort\[)storage\.(\w+)`)
	paths, _ := filepath.Glob("../../../app/*.go")
	for _, path := range paths {
		if found := probe.FindString(read(path)); found != "" && filepath.ToSlash(path) != probes && !strings.HasSuffix(path, "_test.go") {
			t.Errorf("%s probes for a port with %s; move that to optional.go", path, found)
		}
	}
	doc := read("../../../ports/storage/store.go")
	for _, found := range probe.FindAllStringSubmatch(read(probes), -1) {
		if !strings.Contains(doc, "["+found[1]+"]") {
			t.Errorf("the comment of storage.Store does not list %s", found[1])
		}
	}
}
