package agent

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
func TestSETUP4_FilesOfReleases(t *testing.T) {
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
				r := Check(d.host, d.place, "ann")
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
