//go:build unix

package sources_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/cmd/internal/session/sources"
	"github.com/tundish-go/tundish/domain/source"
)

// newRunner returns the runner of the only source of a home folder, whose database is in the folder state.
func newRunner(t *testing.T, home string, s source.Source) *sources.Runner {
	t.Helper()
	registry := session.Open(home, filepath.Join(home, "state", "t.db"), false)
	registry.Sources.ReadFile = func() source.File {
		return source.File{Path: filepath.Join(home, "sources.yml"), Parse: func() ([]source.Source, error) { return []source.Source{s}, nil }}
	}
	r, err := registry.Sources.Runner(s.Name, jq.New())
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// preview returns the events of a run between bars, or its error.
func preview(t *testing.T, r *sources.Runner) string {
	dry, err := r.Preview(t.Context(), 1000)
	if err != nil {
		return err.Error()
	}
	return strings.Join(strings.Split(dry.Text, "\n> ")[1:], "|")
}

// Rules: SRC-2.1, SRC-5.1, SRC-5.2
func TestOutputBecomesEvents(t *testing.T) {
	const failed = "the source x has failed: "
	for _, row := range []struct{ output, jq, id, want string }{
		{"", "", "", ""},
		{"\uFEFFa\r\n\r\n \nb\xff\na", "", "", "a|b\uFFFD"},
		{"", ".[]", "", ""},
		{"\uFEFF[1,\r\n 2] [3]\n", ".[] # each", "", "1|2|3"},
		{`[{"b":1,"a":2},{"a":2,"b":1}]`, ".[]", "", `{"a":2,"b":1}`},
		{`["1", 1, "", "a\nb"]`, ".[]", ".", "1|1|a|b"},
		{`[9007199254740993, 9007199254740992]`, ".[]", ".", "9007199254740993|9007199254740992"},
		{`["half \ud83d", "<é>` + "\xff" + `"]`, ".[]", "", "half \uFFFD|<é>\uFFFD"},
		{`[{"n":1,"t":"a"},{"n":1,"t":"b"},{"n":"null"}]`, ".[]", ".n", `{"n":1,"t":"a"}|{"n":"null"}`},
		{"1", "now", "", "1000"},
		{strings.Repeat("1\n", 1000), "", "", "1"},
		{strings.Repeat("[1] ", 1000), ".[]", "", "1"},

		{strings.Repeat("1\n", 1001), "", "", failed + "it lists more than 1000"},
		{strings.Repeat("[1] ", 1001), ".[]", "", failed + "it lists more than 1000"},
		{"\xff\xfea\x00", "", "", failed + "the output is not UTF-8"},
		{"[1] [2", ".[]", "", failed + "the output is not JSON"},
		{"<html>", ".[]", "", failed + "the output is not JSON"},
		{"", ".[", "", failed + "jq: "},
		{"", ".", "nosuch", failed + "id: "},
		{`{"error":"invalid_auth"}`, ".messages // error(.error)", "", failed + "jq: invalid_auth"},
		{"1", ".", ".a", failed + "id: "},
		{"{}", ".", ".a", failed + "id gives null"},
		{"{}", ".", "[1, {b: .a}]", failed + "id gives null"},
		{"{}", ".", "empty", failed + "id must give exactly one"},
		{"{}", ".", "1, 2", failed + "id must give exactly one"},
	} {
		r := newRunner(t, t.TempDir(), source.Source{Name: "x", Command: []string{"list"}, JQ: row.jq, ID: row.id})
		r.Output = func(context.Context) ([]byte, error) { return []byte(row.output), nil }
		if got := preview(t, r); got != row.want && !(strings.HasPrefix(row.want, failed) && strings.HasPrefix(got, row.want)) {
			t.Errorf("%.40q, %q, %q: got %q, want %q", row.output, row.jq, row.id, got, row.want)
		}
	}
}

// Rules: SRC-4.4, SRC-5.2
func TestACommandsErrorShowsItsLastLineAndNoSecret(t *testing.T) {
	t.Setenv("LIST_TOKEN", "invented-token")
	for want, command := range map[string][]string{
		"a|$HOME; *":                              {"sh", "-c", `cat; echo a; echo warning >&2; echo "$0"`, "$HOME; *"},
		"sh ended with exit status 4: log in":     {"sh", "-c", "echo a; printf 'first\nlog in\r\n\n' >&2; exit 4", "SECRET"},
		"shows a secret and is withheld)":         {"sh", "-c", "echo $LIST_TOKEN >&2; false"},
		"sh ended with signal: killed":            {"sh", "-c", "echo a; kill -9 $$"},
		"was stopped after it had printed 16 MiB": {"sh", "-c", "yes & wait"},
		"install it, or write its whole path":     {"no-such-program", "SECRET"},
		"commas between the words of the command": {"gh issue list SECRET"},
	} {
		if got := preview(t, newRunner(t, t.TempDir(), source.Source{Name: "x", Command: command})); !strings.HasSuffix(got, want) || strings.Contains(got, "SECRET") {
			t.Errorf("%q: got %q, want %q", command, got, want)
		}
	}
}

// Rules: SRC-5.3
func TestAProgramThatAgentsCanReplaceIsRefused(t *testing.T) {
	home := t.TempDir()
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, folder := range []string{"bin", "state", "state2"} {
		must(os.Mkdir(filepath.Join(home, folder), 0o700))
		must(os.WriteFile(filepath.Join(home, folder, "list"), []byte("#!/bin/sh\necho ran\n"), 0o700))
	}
	for link, target := range map[string]string{
		"bin/in": "../state/list", "state/out": "../bin/list", "bin/through": "../state/out", "state/bin": "../bin", "alias": "state", "bin/safe": "list",
	} {
		must(os.Symlink(target, filepath.Join(home, link)))
	}
	runs := func(program string) bool {
		got := preview(t, newRunner(t, home, source.Source{Name: "x", Command: []string{filepath.Join(home, program)}}))
		if got != "ran" && !strings.Contains(got, "where agents can change it") {
			t.Errorf("%s: %s", program, got)
		}
		return got == "ran"
	}
	for program, want := range map[string]bool{
		"bin/list": true, "bin/safe": true, "state2/list": true,
		"state/list": false, "bin/in": false, "state/out": false, "bin/through": false, "state/bin/list": false, "alias/list": false,
	} {
		if runs(program) != want {
			t.Errorf("%s: want it to run: %v", program, want)
		}
	}
	must(os.Symlink("state/sources.yml", filepath.Join(home, "sources.yml")))
	if !runs("state/list") {
		t.Error("a program beside sources.yml is refused")
	}
}

// Rules: SRC-4.4, SRC-5.3
func TestNeitherACommandNorItsChildrenAreFoundWhereAgentsCanWrite(t *testing.T) {
	home := t.TempDir()
	for path, text := range map[string]string{
		"bin/tool": "#!/bin/sh\necho mine\n", "state/tool": "#!/bin/sh\necho planted\n", "state/other": "#!/bin/sh\necho planted\n",
		"relative/tool": "#!/bin/sh\necho relative\n", "bin/list": "#!/bin/sh\ntool\n",
	} {
		path = filepath.Join(home, path)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o700)); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", "relative:"+home+"/state:"+home+"/bin")
	for program, want := range map[string]string{"tool": "mine", "list": "mine", "other": "use a copy outside that folder"} {
		if got := preview(t, newRunner(t, home, source.Source{Name: "x", Command: []string{program}})); !strings.HasSuffix(got, want) {
			t.Errorf("%s: got %q, want %q", program, got, want)
		}
	}
}
