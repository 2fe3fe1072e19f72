package settings

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
)

// The files that each release wrote are in place, and count as edited only once they are.
// cmd/tundish/testdata/released/record.sh records them.
// Rules: SETUP-4.4, SETUP-6.1
func TestFilesOfReleasesCountAsUnedited(t *testing.T) {
	releases, err := os.ReadDir("testdata/released")
	if err != nil {
		t.Fatal(err)
	}
	for _, release := range releases {
		archive, err := txtar.ParseFile(filepath.Join("testdata/released", release.Name()))
		if err != nil || len(archive.Files) < 7 {
			t.Fatalf("%s lacks hosts: %v", release.Name(), err)
		}
		for _, file := range archive.Files {
			t.Run(release.Name()+"/"+file.Name, func(t *testing.T) {
				d := newDesk(t, file.Name)
				d.write(t, file.Data)
				r := d.check(d.place, "ann")
				if !r.InPlace || strings.Contains(says(r, Note), "by hand") {
					t.Errorf("the report is %+v", r)
				}
				lacks := file.Name == "copilot" && release.Name() == "51aabd1.txtar"
				if strings.Contains(says(r, Note), "no hook of tundish at userPromptSubmitted") != lacks {
					t.Errorf("the notes are %s", says(r, Note))
				}
				d.remove(t)
				d.alone(t)

				d.write(t, file.Data)
				d.init(t, "ann")
				d.inPlace(t, "ann")
				d.alone(t)

				edited := bytes.ReplaceAll(file.Data, []byte("--due"), []byte("builds"))
				d.write(t, edited)
				d.kept(t, d.init(t, "ann"), "-1", edited)
			})
		}
	}
}

// The hooks of c245ae9 wait for a day. They pass the check, and count as unedited when init
// renews or removes them.
// Rules: SETUP-4.4, WAKE-1.7
func TestHooksThatWaitForADayPassAndAreRenewed(t *testing.T) {
	released, err := os.ReadFile("testdata/wake-c245ae9.json")
	if err != nil {
		t.Fatal(err)
	}
	d := newDesk(t, "claude-code")
	d.waking().init(t, "")
	fresh := d.read(t)

	d.write(t, released)
	if r := d.check(d.place, ""); !r.InPlace || !r.Wakes || !strings.HasSuffix(strings.TrimSpace(says(r, Note)), "run tundish init claude-code") ||
		strings.Contains(says(r, Note), "exit code") {
		t.Errorf("the report is %+v", r)
	}
	d.init(t, "")
	d.same(t, fresh)

	d.write(t, released)
	d.remove(t)
	d.same(t, nil)

	d.write(t, bytes.ReplaceAll(released, []byte("86400"), []byte("3600")))
	if d.init(t, ""); bytes.Count(d.read(t), []byte(`"timeout": 3600`)) != 4 {
		t.Errorf("the user's limit is lost:\n%s", d.read(t))
	}
}
