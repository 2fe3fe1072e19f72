package config

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// noHome fails the test that asks for the home folder without need (CFG-1).
func noHome(t *testing.T) func() (string, error) {
	return func() (string, error) {
		t.Error("the home folder was asked for")
		return "", errors.New("no home")
	}
}

func write(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "config.yml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func load(t *testing.T, text string) (Config, error) {
	t.Helper()
	return Load(write(t, text), noHome(t))
}

// refused checks that an error names the file, the line and the key, and says what is
// wrong. Line 0 is any line.
func refused(t *testing.T, err error, line int, key, says string) {
	t.Helper()
	where := `(:\d+)?: `
	if line > 0 {
		where = fmt.Sprintf(":%d: ", line)
	}
	if key != "" {
		where += regexp.QuoteMeta(key + ": ")
	}
	want := regexp.MustCompile(`^the configuration cannot be used: [^:]*config\.yml` + where + `.*` + regexp.QuoteMeta(says))
	if domain.CodeOf(err) != domain.Invalid || !want.MatchString(err.Error()) {
		t.Errorf("the error is %v; want line %d, %s and %q", err, line, key, says)
	}
}

// Rules: CFG-1.4, CFG-2.3
func TestValidConfigurationsAreAccepted(t *testing.T) {
	for name, test := range map[string]struct {
		text string
		want Config
	}{
		"format alone":    {"format: 1\n", Config{}},
		"byte order mark": {"\ufeffformat: 1\n", Config{}},
		"flow style":      {"{format: 1, queues: {a: {max_items: 7}}}", Config{Queues: map[string]inbox.Retention{"a": {MaxItems: 7}}}},
		"every key": {
			"format: 1\ndatabase: /srv/t.db\nqueues:\n  slack: {max_items: 5, max_age: 7d}\n  'team chat': {}\n",
			Config{Database: "/srv/t.db", Queues: map[string]inbox.Retention{"slack": {MaxItems: 5, MaxAge: 7 * 86400}, "team chat": {}}},
		},
		"a bare number is seconds": {"format: 1\nqueues: {a: {max_age: 90}}", Config{Queues: map[string]inbox.Retention{"a": {MaxAge: 90}}}},
		"a number as a name":       {"format: 1\nqueues: {12: {max_items: 1}}", Config{Queues: map[string]inbox.Retention{"12": {MaxItems: 1}}}},
		"nothing written is not set": {
			"format: 1\ndatabase:\nqueues: {a: , b: {max_items: , max_age: ~}}", Config{Queues: map[string]inbox.Retention{"a": {}, "b": {}}},
		},
		"no queues yet": {"format: 1\nqueues:\n", Config{}},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := load(t, test.text)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(test.want, got, cmpopts.IgnoreUnexported(Outbox{}), cmpopts.IgnoreFields(Config{}, "Warnings")); diff != "" {
				t.Error(diff)
			}
		})
	}
}

// An error names file, line and key, and the value that is wrong.
// Rules: CFG-2.1, CFG-2.3, CFG-2.4, CFG-2.5, CFG-3.3
func TestErrorNamesFileLineAndKey(t *testing.T) {
	for name, test := range map[string]struct {
		text string
		line int
		key  string
		says string
	}{
		"empty file":              {"", 0, "format", "missing"},
		"comments only":           {"# nothing\n", 0, "format", "missing"},
		"an empty document":       {"---\n", 0, "format", "missing"},
		"no format":               {"queues: {}\n", 0, "format", "missing"},
		"format 2":                {"\nformat: 2\n", 2, "format", "2"},
		"format as text":          {"format: \"1\"\n", 1, "format", `"1"`},
		"format as a fraction":    {"format: 1.0\n", 1, "format", "1.0"},
		"format as a list":        {"format: [1]\n", 1, "format", "a list"},
		"format not given":        {"format:\n", 1, "format", "missing"},
		"unknown key":             {"format: 1\nretention: {}\n", 2, "retention", "not known"},
		"unknown queue key":       {"format: 1\nqueues:\n  ci:\n    max_item: 5\n", 4, "queues.ci.max_item", "not known"},
		"key twice":               {"format: 1\nformat: 1\n", 2, "format", "line 1"},
		"queue twice":             {"format: 1\nqueues:\n  a: {}\n  a: {}\n", 4, "queues.a", "line 3"},
		"queue without name":      {"format: 1\nqueues: {'': {}}\n", 2, "queues", "empty"},
		"null as a name":          {"format: 1\nqueues: {~: {}}\n", 2, "queues", "not a name"},
		"list as a name":          {"format: 1\nqueues: {[a]: {}}\n", 2, "queues", "a list"},
		"queues as a list":        {"format: 1\nqueues: [ci]\n", 2, "queues", "a list"},
		"queue as text":           {"format: 1\nqueues: {ci: 5d}\n", 2, "queues.ci", `"5d"`},
		"text as a file":          {"hello\n", 1, "", `"hello"`},
		"a list as a file":        {"- format: 1\n", 1, "", "a list"},
		"max_items zero":          {"format: 1\nqueues: {ci: {max_items: 0}}\n", 2, "queues.ci.max_items", "0"},
		"max_items negative":      {"format: 1\nqueues: {ci: {max_items: -3}}\n", 2, "queues.ci.max_items", "-3"},
		"max_items as text":       {"format: 1\nqueues: {ci: {max_items: '7'}}\n", 2, "queues.ci.max_items", `"7"`},
		"max_items fraction":      {"format: 1\nqueues: {ci: {max_items: 1.5}}\n", 2, "queues.ci.max_items", "1.5"},
		"max_items too large":     {"format: 1\nqueues: {ci: {max_items: 99999999999999999999}}\n", 2, "queues.ci.max_items", "99999999999999999999"},
		"max_items in octal":      {"format: 1\nqueues: {ci: {max_items: 0o17}}\n", 2, "queues.ci.max_items", "0o17"},
		"max_items as a list":     {"format: 1\nqueues: {ci: {max_items: [1]}}\n", 2, "queues.ci.max_items", "a list"},
		"max_age words":           {"format: 1\nqueues: {ci: {max_age: 7 days}}\n", 2, "queues.ci.max_age", "7 days"},
		"max_age zero":            {"format: 1\nqueues: {ci: {max_age: 0h}}\n", 2, "queues.ci.max_age", "0h"},
		"max_age as a mapping":    {"format: 1\nqueues: {ci: {max_age: {}}}\n", 2, "queues.ci.max_age", "a mapping"},
		"not YAML":                {"format: 1\nqueues: [ci\n", 0, "", "not YAML"},
		"a final colon":           {"format: 1\noutbox:\n  routes:\n    - deliver: mail:\n", 4, "", `in quotation marks, as in deliver: "mail:"`},
		"a colon, then a comment": {"format: 1\noutbox:\n  routes:\n    - workspace: web\n      deliver: mail: # agents\n", 5, "", "in quotation marks"},
		"a tab":                   {"format: 1\nqueues:\n\tci: {}\n", 3, "", "not YAML"},
		"two documents":           {"format: 1\n---\nformat: 1\n", 2, "", "second document"},
		"a broken second one":     {"format: 1\n---\n[\n", 0, "", "not YAML"},
		"an alias":                {"format: 1\nqueues:\n  a: &x {max_items: 1}\n  b: *x\n", 4, "queues.b", "*x"},
		"a merge key":             {"format: 1\nqueues:\n  a: &x {max_items: 1}\n  b: {<<: *x}\n", 4, "queues.b", "not a name"},
		"an own tag":              {"format: 1\nqueues: !mine {a: {}}\n", 2, "queues", "mapping"},
		"not UTF-8":               {"format: 1\n# caf\xe9\n", 2, "", "UTF-8"},
		"UTF-16":                  {"\xff\xfef\x00o\x00", 1, "", "UTF-8"},
		"database empty":          {"format: 1\ndatabase: ''\n", 2, "database", "empty"},
		"database in memory":      {"format: 1\ndatabase: ':memory:'\n", 2, "database", ":memory:"},
		"database as a list":      {"format: 1\ndatabase: [a]\n", 2, "database", "a list"},
		"database with NUL":       {"format: 1\ndatabase: \"a\\0b\"\n", 2, "database", "NUL"},
		"database is home":        {"format: 1\ndatabase: '~'\n", 2, "database", "folder"},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := load(t, test.text)
			refused(t, err, test.line, test.key, test.says)
		})
	}
}

// Rules: CFG-1.4, CFG-2.8, CFG-2.9
func TestOnlyTheDefaultFileMayBeMissing(t *testing.T) {
	folder := t.TempDir()
	home := func() (string, error) { return folder, nil }
	if got, err := Load("", home); err != nil || got.Database != "" || got.Queues != nil {
		t.Errorf("a missing default file gives %+v, %v", got, err)
	}
	if err := os.WriteFile(filepath.Join(folder, ".config"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := Load("", home); err != nil {
		t.Errorf("a default file below a file gives %v", err)
	}
	gone := filepath.Join(folder, "gone.yml")
	if _, err := Load(gone, noHome(t)); domain.CodeOf(err) != domain.Invalid || !strings.Contains(err.Error(), gone+" does not exist") {
		t.Errorf("a missing file that was asked for gives %v", err)
	}
	if _, err := Load("~/gone.yml", home); err == nil || !strings.Contains(err.Error(), gone+" does not exist") {
		t.Errorf("a missing file in the home folder gives %v", err)
	}
	if _, err := Load(folder, noHome(t)); domain.CodeOf(err) != domain.IO || !strings.Contains(err.Error(), "folder") {
		t.Errorf("a folder gives %v", err)
	}
	_, err := load(t, strings.Repeat("# a long comment\n", maxFileBytes/16))
	refused(t, err, 0, "", strconv.Itoa(maxFileBytes))
}

// Rules: CFG-1.1, CFG-2.2
func TestDefaultFileIsInTheHomeFolder(t *testing.T) {
	home := t.TempDir()
	folder := filepath.Join(home, ".config", "tundish")
	if err := os.MkdirAll(folder, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(folder, "config.yml"), []byte("format: 1\ndatabase: mail.db\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	got, err := Load("", func() (string, error) { return home, nil })
	if err != nil || got.Database != filepath.Join(folder, "mail.db") {
		t.Errorf("database %q, error %v", got.Database, err)
	}
	none := errors.New("no home")
	if _, err := Load("", func() (string, error) { return "", none }); !errors.Is(err, none) {
		t.Errorf("without a home the error is %v", err)
	}
	path, err := UnderHome(DefaultDatabase, func() (string, error) { return "/home/ann", nil })
	if want := "/home/ann/.local/state/tundish/tundish.db"; err != nil || path != want {
		t.Errorf("default database %q, %v, want %q", path, err, want)
	}
}

// Rules: CFG-1.4, CFG-3.1, CFG-3.2
func TestDatabasePathIsResolvedFromHomeOrTheFile(t *testing.T) {
	asked := 0
	home := func() (string, error) { asked++; return "/home/ann", nil }
	for _, test := range []struct {
		text, file, want string
		asks             int
	}{
		{"/srv/t.db", "/etc/c.yml", "/srv/t.db", 0},
		{"t.db", "/etc/tundish/c.yml", "/etc/tundish/t.db", 0},
		{"../t.db", "/etc/tundish/c.yml", "/etc/tundish/../t.db", 0},
		{"t.db", "c.yml", "t.db", 0},
		{"~/mail/t.db", "/etc/c.yml", "/home/ann/mail/t.db", 1},
		{"~t.db", "/etc/c.yml", "/etc/~t.db", 0},
		{"a$b/$1/$/t.db", "/etc/c.yml", "/etc/a$b/$1/$/t.db", 0},
	} {
		asked = 0
		got, err := databasePath(test.text, test.file, home)
		if err != nil || got != test.want || asked != test.asks {
			t.Errorf("databasePath(%q, %q) = %q, %v after %d questions; want %q after %d", test.text, test.file, got, err, asked, test.want, test.asks)
		}
	}
	none := errors.New("no home")
	if _, err := databasePath("~/t.db", "c.yml", func() (string, error) { return "", none }); !errors.Is(err, none) {
		t.Errorf("without a home the error is %v", err)
	}
}

// What only a shell expands is refused: it would make a folder of that name.
// Rules: CFG-3.4
func TestPathsThatOnlyAShellExpandsAreRefused(t *testing.T) {
	for path, want := range map[string]string{
		"$HOME/t.db": "$HOME", "/srv/${USER}/t.db": "${USER}", "mail/$_x": "$_x", "~ann/t.db": "~ann", "~/$APP/t.db": "$APP",
	} {
		_, err := databasePath(path, "/etc/c.yml", func() (string, error) { return "/home/ann", nil })
		if err == nil || !strings.HasPrefix(err.Error(), want+" is not expanded in the path ") {
			t.Errorf("%s: %v", path, err)
		}
	}
}

// Rules: OUT-16.6
func FuzzConfig(f *testing.F) {
	for _, text := range []string{
		"format: 1\n", "format: 1\ndatabase: ~/x\nqueues: {a: {max_items: 1, max_age: 7d}}\n",
		"---\n", "format: 1\n---\n", "a: &a [*a]\n", "\ufeff", "? [x]\n: y\n", "format: !!int 1", "{", "\"\\0\"", "%YAML 1.2\n---\nformat: 1",
		"format: 1\noutbox: {cap: 1, tick: 5s, routes: [{workspace: a*, deliver: exec:x, idempotent: true, order: due}]}\n",
		"format: 1\noutbox: {routes: [&a {deliver: x}, *a, ~, [], {<<: *a}]}\n",
	} {
		f.Add([]byte(text))
	}
	home := func() (string, error) { return "/home/ann", nil }
	f.Fuzz(func(t *testing.T, text []byte) {
		got, err := parse("/etc/c.yml", text, 0o600, home)
		if err != nil {
			if domain.CodeOf(err) != domain.Invalid || !strings.Contains(err.Error(), ": /etc/c.yml:") {
				t.Errorf("the error %v names no file", err)
			}
			return
		}
		if got.Database != "" && !filepath.IsAbs(got.Database) {
			t.Errorf("database %q", got.Database)
		}
		for name, limits := range got.Queues {
			if name == "" || limits.MaxItems < 0 || limits.MaxAge < 0 || limits.MaxAge > inbox.MaxDuration {
				t.Errorf("queue %q has %+v", name, limits)
			}
		}
		for _, r := range got.Outbox.Routes {
			if r.Deliver == "" || r.Order != "" && r.Order != "due" && r.Order != "strict" {
				t.Errorf("there is the route %+v", r)
			}
		}
		if got.Outbox.Cap < 0 || got.Outbox.Tick < 0 {
			t.Errorf("the outbox has %+v", got.Outbox)
		}
	})
}
