package settings

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/tundish-go/tundish/cmd/internal/setup/edit"
)

func eachHandlers(t *testing.T, run func(t *testing.T, d desk, before []byte)) {
	eachSample(t, func(t *testing.T, d desk, before []byte) {
		if d.host.Name == "gaff" {
			run(t, d, before)
		}
	})
}

// gaffByHand is a handler as people write it.
func gaffByHand(events []string, who string) string {
	return "  - name: tundish # mine\n    events: " + quotedList(events) + "\n    every: {tool_calls: 3}\n    " + gaffPassName + "\n    command: " +
		quotedList([]string{"/opt/my tools/tundish", "pull", "--due", "--as", who, "--hook", "gaff", "--max-bytes", "2900"}) + "\n    timeout_ms: 300\n"
}

// A check warns of one handler for all events. init makes two of it.
// Rules: SETUP-1.5, SETUP-3.2, SETUP-6.3
func TestSingleGaffHandlerBecomesTwo(t *testing.T) {
	d := newDesk(t, "gaff")
	d.init(t, "ann")
	fresh := d.read(t)
	one := []byte("handlers:\n" + gaffByHand(gaffEvents(), "ann"))
	d.write(t, one)
	if r := d.check(d.place, ""); r.Delivers || !strings.Contains(says(r, Bad), "has stop among other events") {
		t.Errorf("one handler for all events, and yet %+v", r)
	}
	d.kept(t, d.init(t, "ann"), "-1", one)
	if now := d.read(t); !bytes.Equal(now, fresh) {
		t.Errorf("it is not like a new one:\n%s", cmp.Diff(string(fresh), string(now)))
	}
}

// Handlers stay where they are in the list, with what their owner made of them. An event
// that got lost comes back.
// Rules: SETUP-3.2
func TestGaffHandlersStayInPlace(t *testing.T) {
	const first = "handlers:\n  # theirs\n  - {name: tundish-stop, events: [stop], every: {prompts: 1}, command: [/bin/date]}\n"
	const last = "  # the last one\n  - name: z\n    events: [stop]\n    every: {prompts: 1}\n    command: [/bin/date]\n"
	d := newDesk(t, "gaff")
	want := first + gaffByHand(gaffWorkEvents(), "ann") + d.block(t, "tundish-mail-stop") + last
	d.write(t, []byte(strings.ReplaceAll(want, `"ann"`, `"eve"`)))
	if c := d.init(t, "ann"); c.EarlierSubscriber != "eve" || c.Backup != "" || c.EditedCopy != "" {
		t.Errorf("the change is %+v", c)
	}
	if got := string(d.read(t)); got != want {
		t.Error(cmp.Diff(want, got))
	}
	if c := d.init(t, "ann"); !c.IsEmpty() {
		t.Errorf("the same again is a change:\n%s", c.Diff())
	}

	lost := strings.Replace(want, `"prompt", `, "", 1)
	d.write(t, []byte(lost))
	if r := d.check(d.place, ""); r.InPlace || !strings.Contains(says(r, Bad), "no hook of tundish at prompt") {
		t.Errorf("an event is missing, and yet %+v", r)
	}
	c := d.init(t, "ann")
	d.inPlace(t, "ann")
	d.kept(t, c, "-1", []byte(lost)) // what its owner made of it had to go
	if err := os.Remove(c.EditedCopy); err != nil {
		t.Fatal(err)
	}
	d.remove(t)
	d.same(t, []byte(first+last))
}

// A handler to which gaff does not pass the name of the agent gets a new one in its place.
// Rules: NAME-3.1
func TestGaffPassesTheName(t *testing.T) {
	for _, other := range []string{"", "env_passthrough: [TOKEN]\n    "} {
		d := newDesk(t, "gaff")
		d.init(t, "ann")
		fresh := d.read(t)
		old := bytes.ReplaceAll(fresh, []byte(gaffPassName+"\n    "), []byte(other))
		d.write(t, old)
		if change := d.init(t, "ann"); other == "" { // as the first release wrote it
			d.alone(t)
		} else {
			d.kept(t, change, "-1", old)
		}
		if now := d.read(t); bytes.Equal(old, fresh) || !bytes.Equal(now, fresh) {
			t.Errorf("the file is\n%s", now)
		}
	}
}

// block is our handler for stop as init writes it into a file without handlers,
// under a name.
func (d desk) block(t *testing.T, name string) string {
	t.Helper()
	text, err := d.host.hookFile.editor.set(nil, Options{Command: d.words("ann")})
	if err != nil {
		t.Fatal(err)
	}
	at := bytes.Index(text, []byte("  - name: tundish-stop\n"))
	if at < 0 {
		t.Fatalf("no handler for stop in\n%s", text)
	}
	return strings.Replace(string(text[at:]), "tundish-stop", name, 1)
}

// The names of ours are not those of other handlers, however many they
// took.
// Rules: SETUP-1.5
func TestGaffHandlersGetUnusedNames(t *testing.T) {
	d := newDesk(t, "gaff")
	var text strings.Builder
	text.WriteString("handlers:\n")
	for _, name := range []string{"tundish", "tundish-mail", "tundish-stop", "tundish-mail-stop", "tundish-mail-2"} {
		text.WriteString("  - {name: " + name + ", events: [stop], command: [/bin/date]}\n")
	}
	d.write(t, []byte(text.String()))
	d.init(t, "ann")
	doc, err := parseHandlers(d.read(t))
	if err != nil {
		t.Fatal(err)
	}
	count := map[string]int{}
	for _, n := range doc.list.Content {
		_, name := edit.Pair(n, "name")
		count[name.Value]++
	}
	if len(count) != 7 || count["tundish-mail-3"] != 1 || count["tundish-mail-stop-2"] != 1 {
		t.Errorf("the names are %v", count)
	}
	d.remove(t)
	d.same(t, []byte(text.String()))
}

// Gaff may run handlers in the folder, its file is private, and its own
// hooks are registered.
// Rules: SETUP-6.3
func TestCheckReportsWhetherGaffMayRunHandlers(t *testing.T) {
	d := newDesk(t, "gaff")
	applied(t, func() (*Change, error) { return d.plan(d.place, d.host.Command(program(t, d), "ann")) })
	trusted := filepath.Join(gaffFolder(d.place), "trusted")
	for _, test := range []struct {
		text  string
		state State
	}{{"/elsewhere\n", Unknown}, {"/elsewhere\n" + d.place.Folder + "\n", Good}} {
		if err := os.WriteFile(trusted, []byte(test.text), 0o600); err != nil {
			t.Fatal(err)
		}
		if r := d.check(d.place, ""); !r.Delivers || !strings.Contains(says(r, test.state), "may run handlers") {
			t.Errorf("with %q there is %+v", test.text, r)
		}
	}
	settings := filepath.Join(d.place.Folder, ".claude", "settings.local.json")
	if err := os.MkdirAll(filepath.Dir(settings), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(settings, []byte(`{"hooks": {"Stop": [{"hooks": [{"type": "command", "command": "gaff hook"}]}]}}`), 0o600); err != nil {
		t.Fatal(err)
	}
	if r := d.check(d.place, ""); says(r, Unknown) != "" {
		t.Errorf("all is known, and yet %+v", r)
	}
	if err := os.Chmod(d.path, 0o644); err != nil {
		t.Fatal(err)
	}
	if r := d.check(d.place, ""); r.Delivers || !strings.Contains(says(r, Bad), "chmod 600") {
		t.Errorf("others may read it, and yet %+v", r)
	}
}

// SETUP-5.2: what somebody wrote behind a last line without a newline keeps its own.
// Rules: SETUP-5.2
func TestTheLastNewlineStays(t *testing.T) {
	for _, test := range []struct{ before, added, want string }{
		{"a: 1", "", "a: 1"},
		{"a: 1", "b: 2\n", "a: 1\nb: 2\n"},
		{"a: 1", "b: 2", "a: 1\nb: 2"},
		{"a: 1\r\nb: 2", "c: 3\r\n", "a: 1\r\nb: 2\r\nc: 3\r\n"},
		{"a: 1\n", "b: 2\n", "a: 1\nb: 2\n"},
	} {
		d := newDesk(t, "gaff")
		d.write(t, []byte(test.before))
		d.init(t, "ann")
		d.write(t, append(d.read(t), test.added...))
		d.remove(t)
		if got := string(d.read(t)); got != test.want {
			t.Errorf("%q with %q becomes %q, want %q", test.before, test.added, got, test.want)
		}
	}
}
