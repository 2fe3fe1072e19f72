package edit

import (
	"slices"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain"
)

func additions() []*Addition {
	return []*Addition{
		{Key: []string{"box", "roots"}, Element: `/my "mail"\ä`},
		{Key: []string{"servers", "t"}, Table: map[string]any{"command": "t", "args": []string{"mcp"}}},
	}
}

// tomlForms returns the ways in which a user may have written the tables that get the additions.
func tomlForms() []string {
	return []string{
		"", "# a comment", "model = 'm' # mine", "[box]", "  [ 'box' ] # [x]\n\n[other]\na = 1", "[box]\nroots = [ ]",
		"[box]\nroots = [ # first\n  '/a', # why\n  \"/b\",\n]", "box.net = true\n[other]", "box.roots = ['/a']",
		"box = {}\nservers = { }", "box = { net = true }\nservers = { a = { command = 'a' } }", "box = {roots=['/a']}",
		"[box.deep]\na = 1\n[servers.a]\ncommand = 'a'", "servers.a.command = 'a'", "[servers]\na = {}", "[servers]",
		"text = '''\n[box]\nroots = []\n'''\n[[list]]\nat = 1979-05-27", "[profiles.p.box]\nroots = ['/a']",
	}
}

// roundTrip adds to a text, lets a user edit it, and removes the additions.
func roundTrip(t *testing.T, before string, user *strings.Replacer) string {
	t.Helper()
	var err error
	text, all := []byte(before), additions()
	for _, a := range all {
		if text, err = a.AddTOML(text); err != nil {
			t.Fatalf("%q: %v", before, err)
		}
		if d, err := parseTOML(text); err != nil || !strings.Contains(domain.JSON(d.valueAt(a.Key)), a.Value()) {
			t.Fatalf("%q lacks %s (%v)", text, a.Value(), err)
		}
	}
	text = []byte(user.Replace(string(text)))
	for _, a := range slices.Backward(all) {
		if text, err = a.RemoveTOML(text); err != nil {
			t.Fatalf("%q: %v", before, err)
		}
	}
	return string(text)
}

// Rules: SES-1.4, SES-16.3
func TestTOMLKeepsItsBytes(t *testing.T) {
	for _, text := range tomlForms() {
		for _, before := range []string{text, text + "\n", text + "\n\n", byteOrderMark + text, strings.ReplaceAll(text+"\n", "\n", "\r\n")} {
			if got := roundTrip(t, before, strings.NewReplacer()); got != before {
				t.Errorf("%q came back as %q", before, got)
			}
		}
	}
}

// Rules: SES-1.4
func TestTOMLKeepsLaterEdits(t *testing.T) {
	for _, c := range []struct{ from, to, want string }{
		{`ä"]`, `ä", "/b"]`, "a = 1\n\n[box]\nroots = [\"/b\"]\n"},
		{`roots = [`, `roots = ["/b", `, "a = 1\n\n[box]\nroots = [\"/b\"]\n"},
		{"[box]", "[box]\nnet = true", "a = 1\n\n[box]\nnet = true\n"},
		{`= "t"`, "= \"t\"\n\n[state]\nb = 2", "a = 1\n\n[state]\nb = 2\n"},
		{`= "t"`, `= "mine"`, "a = 1\n\n[servers.t]\nargs = [\"mcp\"]\ncommand = \"mine\"\n"},
	} {
		if got := roundTrip(t, "a = 1\n", strings.NewReplacer(c.from, c.to)); got != c.want {
			t.Errorf("after %q: %q, want %q", c.to, got, c.want)
		}
	}
}

func TestUnusableTOMLIsRefused(t *testing.T) {
	for _, text := range []string{"box = 1", "[box]\nroots = '/a'", "[[box]]", "[[box.roots]]", "[box"} {
		if got, err := additions()[0].AddTOML([]byte(text)); err == nil {
			t.Errorf("%q became %q", text, got)
		}
	}
}
