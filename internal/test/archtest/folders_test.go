package archtest

import (
	"strings"
	"testing"
)

// forbiddenInInternal returns the names that no folder in an "internal" of the library may have. What they would hold
// belongs where a reader sees it: in domain, ports or app.
func forbiddenInInternal() []string { return []string{"private", "domain"} }

// hiddenLayers lists the files outside cmd that are in such a folder.
func hiddenLayers(files []source) (found []string) {
	for _, s := range files {
		for _, name := range forbiddenInInternal() {
			if strings.Contains("/"+s.path, "/internal/"+name+"/") && !below(s.path, []string{"cmd"}) {
				found = append(found, s.path+" is in a folder internal/"+name+"; move it to domain, ports or app")
			}
		}
	}
	return found
}

func TestTheLibraryHasNoHiddenLayer(t *testing.T) { report(t, hiddenLayers(sources(t))) }

func TestFolderLawCatches(t *testing.T) {
	in := func(path string) []string { return hiddenLayers([]source{{path, ""}}) }
	for _, name := range forbiddenInInternal() {
		caught(t, in("internal/"+name+"/a.go"), "internal/"+name)
		caught(t, in("app/internal/"+name+"/deep/a.go"), "app/internal/"+name)
		caught(t, in("cmd/internal/"+name+"/a.go"))
		caught(t, in("internal/"+name+"s/a.go"))
	}
}
