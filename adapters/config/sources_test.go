package config

import (
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/docs/guides"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/source"
)

func savedSources(t *testing.T, home, text string) source.File {
	t.Helper()
	path := filepath.Join(home, ".config", "tundish", "sources.yml")
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return ReadSources(func() (string, error) { return home, nil }, compileJQ)
}

// Rules: SRC-1.1, SRC-1.2
func TestSourcesAreReadAsPeopleSaveThem(t *testing.T) {
	const text = "issues:\n  to: app.claude\n  every: 1m\n  command: [~/bin/list, 7, '']\n  jq: .[]\n  id: .number\n  start: new\n" +
		"  text: |\n    Fix each.\n    Then tell me.\ndeploy: {to: ops, every: 1h, text: Look.}\n"
	home := t.TempDir()
	if !ReadSources(func() (string, error) { return home, nil }, compileJQ).IsMissing() {
		t.Error("a missing file is there")
	}
	want := []source.Source{
		{
			Name: "issues", To: "app.claude", Every: 60, Command: []string{filepath.Join(home, "bin", "list"), "7", ""},
			JQ: ".[]", ID: ".number", OnlyNew: true, Text: "Fix each.\nThen tell me.",
		},
		{Name: "deploy", To: "ops", Every: 3600, Text: "Look."},
	}
	digests := map[string]bool{}
	for _, variant := range []string{text, "\uFEFF" + text, strings.ReplaceAll(text, "\n", "\r\n"), "# mine\n---\n" + text + "\n\n", strings.TrimSpace(text)} {
		file := savedSources(t, home, variant)
		if got, err := file.Parse(); err != nil || !reflect.DeepEqual(got, want) || digests[file.Digest] {
			t.Errorf("%q: got %+v, %v", variant, got, err)
		}
		digests[file.Digest] = true
	}
	for _, empty := range []string{"", "# none yet\n", "{}"} {
		if got, err := savedSources(t, home, empty).Parse(); got != nil || err != nil {
			t.Errorf("%q: got %+v, %v", empty, got, err)
		}
	}
}

// Rules: SRC-1.2, SRC-1.3
func TestAWrongSourceIsNamedWithItsLineAndKey(t *testing.T) {
	const good = "a:\n  to: app\n  every: 1m\n"
	for text, want := range map[string]string{
		"- a":                                         ":1: the file holds a list",
		"format: 1":                                   ":1: format: 1 is not a source",
		"a:\nto: app":                                 ":1: a: an empty value is not a source",
		"my issues: {}":                               ":1: my issues: this cannot be the name",
		strings.Repeat("n", 53) + ": {}":              "use 1 to 52 of",
		"a: {every: 1m, text: x}":                     ":1: a.to: the recipient is missing",
		"a: {to: 'x, y'}":                             ":1: a.to: ",
		"a: {to: [x, y]}":                             ":1: a.to: a list is not a text",
		"a: {to: app, text: x}":                       ":1: a.every: the pause between runs is missing",
		"a: {to: app, every: 59s, text: x}":           ":1: a.every: 59s is too short for a timer",
		"a: {to: app, every: 4s, command: [x]}":       ":1: a.every: 4s is too short",
		good:                                          ":1: a.command: the command is missing",
		good + "  text: x\n  jq: .":                   "a.command: the command is missing",
		good + "  text: x\n  id: .":                   "a.command: the command is missing",
		good + "  text: x\n  start: all":              "a.command: the command is missing",
		good + "  text: " + strings.Repeat("x", 2001): ":4: a.text: the text has 2001 bytes",
		good + "  evrey: 1m":                          ":4: a.evrey: this key is not known",
		good + "  command: curl -H SECRET":            ":4: a.command: a single value is not a program",
		good + "  command: [curl https://example.com/SECRET]": ":4: a.command: the first word is not a program",
		good + "  command: [./list SECRET]":                   `:4: a.command: "./list" is neither`,
		good + "  command: [x]\n  id: .a":                     ":5: a.id: an id needs the key jq",
		good + "  command: [x]\n  jq: .[":                     ":5: a.jq: the expression ends too early",
		good + "  command: [x]\n  jq: .\n  id: nosuch":        ":6: a.id: ",
		good + "  command: [x]\n  start: old":                 `:5: a.start: the text "old" is not a start`,
		good + "  text: x\n" + good:                           ":5: a: the key was set in line 1 already",
		"```yaml\n" + good + "```":                            "line 1 has the ``` of a Markdown block",
		"a:\n\tto: app":                                       "line 2 has a tab",
		"\xff\xfea\x00":                                       "UTF-16",
	} {
		got, err := savedSources(t, t.TempDir(), text).Parse()
		if got != nil || domain.CodeOf(err) != domain.Invalid {
			t.Errorf("%q: got %+v, %v", text, got, err)
		} else if said := err.Error(); !strings.Contains(said, want) || !strings.Contains(said, "sources.yml") || strings.Contains(said, "SECRET") {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}

// Rules: SRC-1.4
func TestARequestThatACommentCutsIsFound(t *testing.T) {
	for text, line := range map[string]int{
		"Merge #482 if it passes.":                            5,
		"Merge\t#482":                                         5,
		"#482 needs a review.":                                5,
		"Merge the\n\n    pull request #482.":                 7,
		"Merge\n    #482 if it passes.":                       6,
		"Merge PR # 482 if green.":                            5,
		"Tell #general about it.":                             5,
		"#general has news.":                                  5,
		"#482 needs\n    a review.":                           5,
		"#general has\n    news.":                             5,
		"# the request\n    Fix it.":                          0,
		"# the request\n    Tell #general.":                   6,
		"'Merge it.' # 5 times a day":                         0,
		"Merge it. # see #482":                                0,
		"Merge it. ## later":                                  0,
		"Merge it. #":                                         0,
		"Merge me/app#482.":                                   0,
		"'Merge #482.' #soon":                                 0,
		">-\n    Merge #482.":                                 0,
		"Merge it.\n  #id: .url":                              0,
		"Merge it.\nb: {to: a, every: 1m, text: Look.} #soon": 0,
	} {
		for _, lineEnd := range []string{"\n", "\r\n", "\r"} {
			file := strings.ReplaceAll("a:\n  to: a #me\n  every: 1m\n  command: [ls]\n  text: "+text, "\n", lineEnd)
			entries, err := savedSources(t, t.TempDir(), file).Parse()
			if err != nil {
				t.Fatal(err)
			}
			for _, s := range entries {
				if s.CutLine != line {
					t.Errorf("%q: got line %d, want line %d", file, s.CutLine, line)
				}
			}
		}
	}
}

// Rules: SRC-1.4
func TestARequestThatACommentCutsIsFoundInBraces(t *testing.T) {
	for text, line := range map[string]int{
		"Merge #482 if it passes.\n  }":       2,
		"Merge the\n  pull request #482\n  }": 3,
		"Merge PR # 482 if green.\n  }":       2,
		"Merge it., #soon\n  }":               0,
		"Merge it. # see #482\n  } #soon":     0,
	} {
		entries, err := savedSources(t, t.TempDir(), "a: {to: a, #me\n  every: 1m, text: "+text).Parse()
		if err != nil {
			t.Fatal(err)
		}
		if got := entries[0].CutLine; got != line {
			t.Errorf("%q: got line %d, want line %d", text, got, line)
		}
	}
}

func TestTheGuidesEntriesAreValid(t *testing.T) {
	guide, err := guides.Pages.ReadFile("sources.md")
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	for _, block := range regexp.MustCompile("(?s)```yaml\n(.*?)```").FindAllSubmatch(guide, -1) {
		text.Write(block[1])
	}
	entries, err := savedSources(t, t.TempDir(), text.String()).Parse()
	if err != nil || len(entries) != 4 {
		t.Fatalf("%d entries, %v", len(entries), err)
	}
	for _, s := range entries {
		if s.Warnings != nil {
			t.Errorf("%s: %q", s.Name, s.Warnings)
		}
	}
}

func compileJQ(text string) error {
	_, err := jq.New().Query(text)
	return err
}
