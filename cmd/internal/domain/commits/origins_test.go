package commits

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/internal/test/table"
)

// Rules: WORK-8.7, WORK-8.20
func TestWhereAFileComesFrom(t *testing.T) {
	type facts struct {
		Clues
		old Entry
	}
	type conclusions struct {
		movedFrom, copyOf, namesakeOf string
		wasTracked                    bool
	}
	trace := func(f facts) conclusions {
		c := Change{Path: "a", Old: f.old}.Traced(f.Clues)
		return conclusions{c.MovedFrom, c.CopyOf, c.NamesakeOf, c.WasTracked}
	}
	present, vanished := Original{Path: ".env"}, Original{Path: "keys/id", HasVanished: true}
	overwrite := func(f *facts) { f.old = Entry{Object: "abc"} }

	row := table.Of(t, facts{}, trace)
	row("an ordinary new file", conclusions{}, nil)
	row("it has a vanished name", conclusions{namesakeOf: "old/a"}, func(f *facts) { f.Namesake = "old/a" })
	row("it has the bytes of an ignored file", conclusions{copyOf: ".env"}, func(f *facts) { f.Originals = []Original{present} })
	row("it has only its own bytes", conclusions{}, func(f *facts) { f.Originals = []Original{{Path: "a"}} })

	row = table.Of(t, facts{Clues: Clues{Originals: []Original{vanished}}}, trace)
	row("the original has vanished", conclusions{movedFrom: "keys/id", copyOf: "keys/id"}, nil)
	row("another original remains", conclusions{movedFrom: "keys/id", copyOf: ".env"}, func(f *facts) { f.Originals = []Original{present, vanished} })
	row("it has moved with its folder", conclusions{movedFrom: "keys", copyOf: "keys/id"}, func(f *facts) { f.Origin = "keys" })
	row("it has overwritten a tracked file", conclusions{copyOf: "keys/id"}, overwrite)

	row = table.Of(t, facts{Clues: Clues{Origin: "data", IsOriginFolder: true, HasRemovedBytes: true}}, trace)
	row("a tracked file has moved into an ignored folder", conclusions{wasTracked: true}, nil)
	row("that folder was deleted and created again", conclusions{wasTracked: true}, func(f *facts) { f.Origin, f.IsOriginFolder = "", false })
	row("it has other bytes", conclusions{movedFrom: "data"}, func(f *facts) { f.HasRemovedBytes = false })
	row("it is an ignored file that equals the tracked one", conclusions{movedFrom: "data"}, func(f *facts) { f.IsOriginFolder = false })
	row("a commit has a secret at its path", conclusions{movedFrom: "data", copyOf: ".env"}, func(f *facts) { f.Originals = []Original{present} })
	row("it is not new", conclusions{movedFrom: "data"}, overwrite)
}

// Rules: WORK-8.20
func TestStagedBytesDoNotCountAsCommitted(t *testing.T) {
	indexed := map[string]string{"unchanged": "a", "edited": "secret", "added": "key"}
	now := Status{Changes: []Change{{Path: "edited", Old: Entry{Object: "b"}}, {Path: "added"}}}
	if got := slices.Sorted(maps.Keys(CommittedObjects(indexed, now))); !slices.Equal(got, []string{"a", "b"}) {
		t.Errorf("got %q", got)
	}
}

// Rules: WORK-8.20
func TestOnlyFilesFromBeforeTheJobCountAsRemoved(t *testing.T) {
	row := table.Of(t, Change{Path: "a", Old: Entry{Object: "abc"}, IsDeleted: true}, func(c Change) bool {
		return RemovedObjects([]Change{c}, map[string]bool{"abc": true})[c.Old.Object]
	})
	row("a tracked file is removed", true, nil)
	row("it is edited", false, func(c *Change) { c.IsDeleted = false })
	row("only the agent has committed it", false, func(c *Change) { c.Old.Object = "def" })
}

// Rules: WORK-8.20
func TestWhichContentsAreTrivial(t *testing.T) {
	for content, want := range map[string]bool{
		"": true, "\n\n\n\n\n\n": true, "{}\n": true, "true\n": true, "3.12.1\n": true, "*\n": true,
		"KEY=12\n": false, "12345": false, "abcde": false, "\x81\x82\x83\x84\x85": false,
	} {
		if got := IsTrivial([]byte(content)); got != want {
			t.Errorf("%q: got %v", content, got)
		}
	}
}

// Rules: WORK-8.18
func TestWhichFoldersIgnoreThemselves(t *testing.T) {
	for _, c := range []struct{ ignored, tracked, want string }{
		{"cache/.gitignore cache/README.md", "README.md cache2/a", "cache"},
		{"cache/README.md cache/old.gitignore", "", ""},
		{".gitignore .env", "", ""},
		{"api/.gitignore api/.env", "api/src/app.js", ""},
		{"a/.gitignore a/b/.gitignore a/c/.gitignore", "a/b/file", "a/c"},
	} {
		folders := SelfIgnoringFolders(strings.Fields(c.ignored), strings.Fields(c.tracked))
		if got := strings.Join(slices.Sorted(maps.Keys(folders)), " "); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

// Rules: WORK-8.20
func TestWhichPlacesAreComparedAndInWhichOrder(t *testing.T) {
	for _, c := range []struct{ ignored, tracked, want string }{
		{"a/b/c.o a/.env keys/ z.pem", "", "z.pem a/.env keys/ a/b/c.o"},
		{"cache/.gitignore cache/README.md cache/v/", "", "cache/"},
		{"vendor/index.js vendor/assets/ vendor/venv/a.js", "src/index.js", "vendor/"},
		{"vendor/signing.key vendor/keys/", "vendor/release.sh", "vendor/signing.key vendor/keys/"},
		{"out/ca.key out/ca.crt", "", "out/ca.crt out/ca.key"},
	} {
		if got := strings.Join(PlacesToCompare(strings.Fields(c.ignored), strings.Fields(c.tracked)), " "); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

// Rules: WORK-8.20
func TestCrowdedFoldersAreComparedLast(t *testing.T) {
	ignored := []string{"web/api/.env"}
	for n := range MaxComparedEntries + 1 {
		ignored = append(ignored, fmt.Sprintf("logs/%d.log", n))
	}
	if places := PlacesToCompare(ignored, nil); places[0] != "web/api/.env" || len(places) != len(ignored) {
		t.Errorf("got %d places, beginning with %q", len(places), places[0])
	}
}
