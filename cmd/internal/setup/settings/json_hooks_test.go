package settings

import (
	"bytes"
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/tundish-go/tundish/cmd/internal/setup/edit"
)

// handEdit is an edit of a file by somebody, given its first hook of ours.
type handEdit struct {
	name string
	init bool // init takes it back too, not --remove alone
	make func(h jsonHooks, d *edit.JSON, at hook) []byte
}

// into puts other words into a command.
func into(old, with string) func(jsonHooks, *edit.JSON, hook) []byte {
	return func(_ jsonHooks, d *edit.JSON, at hook) []byte {
		d.SetString(at.commandValue, strings.Replace(at.command, old, with, 1))
		return d.Text()
	}
}

// inserted puts a member or an element into one of the values around a hook.
func inserted(name, value string, where func(d *edit.JSON, at hook) *edit.Value) func(jsonHooks, *edit.JSON, hook) []byte {
	return func(h jsonHooks, d *edit.JSON, at hook) []byte {
		c := where(d, at)
		if c == nil {
			return nil
		}
		command := strings.Replace(at.command, "--as ann", value, 1)
		d.Insert(c, name, map[bool]string{true: h.entry(at.event, command), false: value}[strings.HasPrefix(value, "--as")])
		return d.Text()
	}
}

// between puts text in the place of a part of the text.
func between(d *edit.JSON, start, end int, put string) []byte {
	text := d.Text()
	mark := len(text) - len(bytes.TrimPrefix(text, []byte("\ufeff")))
	return edit.Apply(text, edit.Cut{Start: mark + start, End: mark + end, Put: put})
}

func handEdits() []handEdit {
	array := func(_ *edit.JSON, at hook) *edit.Value { return at.array }
	return []handEdit{
		{"a flag", true, into(" --hook ", " --max-bytes 2000 --hook ")},
		{"a flag behind", true, into("--as ann", "--as ann --timeout 3s")},
		{"a program in front", true, into("'/opt", "env A=b '/opt")},
		{"a redirection", true, into("--due", "--due 2>/dev/null")},
		{"other quotes", true, into("'/opt/my tools/tundish'", `"/opt/my tools/tundish"`)},
		{"the same flag in each", true, func(_ jsonHooks, d *edit.JSON, _ hook) []byte {
			return bytes.ReplaceAll(d.Text(), []byte(" --due "), []byte(" --due --max-bytes 2000 "))
		}},
		{"a repeat", true, inserted("", "--as ann", array)},
		{"one for another", true, inserted("", "--as eve", array)},
		{"another time", false, func(h jsonHooks, d *edit.JSON, at hook) []byte {
			limit := edit.Member(at.handler, h.timeoutKey)
			return between(d, limit.StartOffset, limit.EndOffset, "17")
		}},
		{"no time", false, func(_ jsonHooks, d *edit.JSON, at hook) []byte {
			d.Remove(at.handler, len(edit.Items(at.handler))-1)
			return d.Text()
		}},
		{"a member", false, inserted("statusMessage", `"mine"`, func(_ *edit.JSON, at hook) *edit.Value { return at.handler })},
		{"a comment", false, func(_ jsonHooks, d *edit.JSON, at hook) []byte {
			return between(d, at.commandValue.EndOffset, at.commandValue.EndOffset, " /* mine */")
		}},
		{"a matcher", false, inserted("matcher", `"startup"`, func(_ *edit.JSON, at hook) *edit.Value {
			if at.handlers == nil {
				return nil
			}
			return edit.Items(at.array)[at.entryIndex].Value
		})},
		{"another event", false, func(h jsonHooks, d *edit.JSON, at hook) []byte {
			d.Insert(edit.Member(d.Root, "hooks"), "Mine", "["+h.entry("Mine", at.command)+"]")
			return d.Text()
		}},
	}
}

// edited makes an edit of a text; nil where it makes no sense.
func (e handEdit) edited(t *testing.T, h jsonHooks, text []byte) []byte {
	t.Helper()
	d, err := edit.ParseJSON(text)
	if err != nil {
		t.Fatal(err)
	}
	found, err := h.list(d)
	if err != nil || len(found) == 0 {
		t.Fatal(found, err)
	}
	after := e.make(h, d, found[0])
	if bytes.Equal(after, text) {
		t.Fatalf("%s: nothing was edited", e.name)
	}
	return after
}

// must is what an editor made.
func must(t *testing.T) func(text []byte, err error) []byte {
	return func(text []byte, err error) []byte {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
}

// SETUP-4, SETUP-5: what somebody wrote into a hook of ours is seen when it goes, in
// any file, and only then; without it there is nothing to lose. Each file gets a third
// of the edits.
// Rules: SETUP-4.4
func TestEditedHooksAreSeen(t *testing.T) {
	eachSample(t, func(t *testing.T, d desk, before []byte) {
		h, is := d.host.hookFile.editor.(jsonHooks)
		if !is {
			return
		}
		fresh := must(t)(h.set(before, Options{Command: d.words("ann")}))
		if h.loses(fresh, must(t)(h.set(fresh, Options{Command: d.words("bob")}))) || h.loses(fresh, before) || h.loses(before, fresh) {
			t.Error("something is lost of what nobody edited")
		}
		for i, e := range handEdits() {
			if (i+len(before))%3 != 0 {
				continue
			}
			edited := e.edited(t, h, fresh)
			if edited == nil {
				continue
			}
			if after := must(t)(h.set(edited, Options{Command: d.words("bob")})); h.loses(edited, after) != e.init {
				t.Errorf("%s: that init loses it is %t in\n%s", e.name, !e.init, edited)
			}
			after := must(t)(h.unset(edited, before))
			if !h.loses(edited, after) {
				t.Errorf("%s: nothing is lost of\n%s", e.name, edited)
			}
			if !bytes.Equal(after, before) {
				t.Errorf("%s: the file is not as it was:\n%s", e.name, cmp.Diff(string(before), string(after)))
			}
		}
	})
}

// Hooks that somebody edited are kept when init or a removal takes that
// back, also where all of them have the same flag more.
// Rules: SETUP-4.4
func TestEditedHooksAreKept(t *testing.T) {
	eachSample(t, func(t *testing.T, d desk, before []byte) {
		h, is := d.host.hookFile.editor.(jsonHooks)
		if !is || before != nil && !strings.HasSuffix(t.Name(), "/settings.json") {
			return
		}
		t.Parallel()
		for _, e := range handEdits() {
			d.init(t, "ann")
			edited := e.edited(t, h, d.read(t))
			if edited == nil {
				continue
			}
			d.write(t, edited)
			if again := d.init(t, "bob"); e.init {
				d.kept(t, again, "-1", edited)
				d.inPlace(t, "bob")
			} else if again.EditedCopy != "" {
				t.Errorf("%s: it stays, and yet there is a copy %s", e.name, again.EditedCopy)
			}
			d.write(t, edited)
			d.planned(t, d.planRemoval, d.path+".before-tundish-1")
			c := d.remove(t)
			d.kept(t, c, "-1", edited)
			for _, path := range []string{c.EditedCopy, c.KeptBackup} {
				if path == "" {
					continue
				}
				if err := os.Remove(path); err != nil {
					t.Fatal(err)
				}
			}
			d.same(t, before)
		}
	})
}

// What init wrote gets no copy, for whomever it was, with whatever flags,
// and though a host wrote its file again; nor do the hooks of others beside it.
// Rules: SETUP-4.4
func TestUneditedHooksGetNoCopy(t *testing.T) {
	for _, host := range Names() {
		d := newDesk(t, host)
		h, is := d.host.hookFile.editor.(jsonHooks)
		if !is {
			continue
		}
		for _, words := range [][]string{d.words("ann"), d.host.Command(`C:\it's "mine"\tundish`, "tundish", "--db", "/a b", "--config", "<ü>")} {
			fresh := must(t)(h.set(nil, Options{Command: words}))
			var spaced, tight bytes.Buffer
			if err := json.Indent(&spaced, fresh, "", "\t"); err != nil {
				t.Fatal(err)
			}
			if err := json.Compact(&tight, fresh); err != nil {
				t.Fatal(err)
			}
			doc, err := edit.ParseJSON(fresh)
			if err != nil {
				t.Fatal(err)
			}
			found, err := h.list(doc)
			if err != nil {
				t.Fatal(err)
			}
			beside := found[0].array
			if at := found[0].handlers; at != nil {
				beside = at
			}
			doc.Insert(beside, "", `{"command": "mine"}`)
			for _, text := range [][]byte{fresh, spaced.Bytes(), tight.Bytes(), bytes.ReplaceAll(fresh, []byte("\n"), []byte("\r\n")), doc.Text()} {
				if after := must(t)(h.set(text, Options{Command: d.words("bob")})); h.loses(text, after) {
					t.Errorf("%s: init loses something of\n%s", host, text)
				}
				if after := must(t)(h.unset(text, nil)); h.loses(text, after) {
					t.Errorf("%s: the removal loses something of\n%s", host, text)
				}
			}
		}
	}
}

// A comment that somebody wrote between brackets stays, though they were
// empty before, or not there.
// Rules: SETUP-5.2
func TestCommentsBetweenBracketsStay(t *testing.T) {
	h, is := claudeCode().hookFile.editor.(jsonHooks)
	if !is {
		t.Fatal("claude-code has another editor")
	}
	for _, base := range [][]byte{nil, []byte("\n"), []byte("{}\n"), []byte("{\n  \"hooks\": {\n  }\n}\n"), []byte(`{"hooks": {"Stop": []}}`)} {
		fresh := must(t)(h.set(base, Options{Command: claudeCode().Command("/x/tundish", "ann")}))
		for _, at := range []string{"{", `"hooks": {`, `"Stop": [`} {
			edited := bytes.Replace(fresh, []byte(at), []byte(at+" /* mine */"), 1)
			if after := must(t)(h.unset(edited, base)); !bytes.Contains(after, []byte("/* mine */")) || bytes.Contains(after, []byte("tundish")) {
				t.Errorf("%q, with a comment behind %s, becomes %q", base, at, after)
			}
		}
	}
}

// An edit with which mail comes all the same is not wrong.
// Rules: SETUP-6.1
func TestEditsThatStillDeliverPassTheCheck(t *testing.T) {
	for _, host := range Names() {
		d := newDesk(t, host)
		h, is := d.host.hookFile.editor.(jsonHooks)
		if !is || host == "codex" { // which trusts no edit
			continue
		}
		words := d.host.Command(program(t, d), "ann")
		fresh := must(t)(h.set(nil, Options{Command: words}))
		for _, e := range handEdits() {
			if strings.HasSuffix(e.name, "quotes") || strings.HasSuffix(e.name, "in front") {
				continue // of another program
			}
			if e.name == "another time" && host == "gemini" {
				continue // 17 ms are too short
			}
			edited := e.edited(t, h, fresh)
			if edited == nil {
				continue
			}
			d.write(t, edited)
			if r := d.check(d.place, "ann"); !r.Delivers || says(r, Bad) != "" || (says(r, Note) != "") != (e.name == "no time") {
				t.Errorf("%s, %s: the report is %+v", host, e.name, r)
			}
		}
	}
}

// If two subscribers have a hook at each event, both get mail, whatever other hooks there
// are. A time limit that is too short is reported, also after longer ones.
// Rules: SETUP-6.1
func TestCheckHandlesHooksOfTwoSubscribers(t *testing.T) {
	d := newDesk(t, "cursor")
	binary := program(t, d)
	h, is := d.host.hookFile.editor.(jsonHooks)
	if !is {
		t.Fatal("cursor has another editor")
	}
	text := must(t)(h.set(nil, Options{Command: d.host.Command(binary, "ann")}))
	doc, err := edit.ParseJSON(text)
	if err != nil {
		t.Fatal(err)
	}
	all := edit.Member(doc.Root, "hooks")
	for _, event := range h.host.HookEvents() {
		doc.Insert(edit.Member(all, event), "", h.entry(event, h.line(d.host.Command(binary, "eve"), event)))
	}
	doc.Insert(all, "Mine", "["+h.entry("Mine", h.line(d.host.Command(binary, "zoe"), "Mine"))+"]")
	text = doc.Text()
	d.write(t, text)
	for _, who := range []string{"", "ann", "eve"} {
		if r := d.check(d.place, who); !r.Delivers || who != "" && r.Subscriber != who {
			t.Errorf("for %q the report is %+v", who, r)
		}
	}
	d.write(t, bytes.Replace(text, []byte("--as eve"), []byte("--as bob"), 1))
	if r := d.check(d.place, "eve"); r.Delivers || strings.Count(says(r, Bad), "pulls for ann and another hook for eve") != 1 {
		t.Errorf("with an event less the report is %+v", r)
	}
	long := bytes.ReplaceAll(text, []byte(`"timeout": 5`), []byte(`"timeout": 90`))
	d.write(t, long)
	if r := d.check(d.place, ""); !r.Delivers || strings.Count(says(r, Note), "time limit 90; set it to 5 s") != 1 {
		t.Errorf("with a long time the report is %+v", r)
	}
	last := bytes.LastIndex(long, []byte("90"))
	d.write(t, edit.Apply(long, edit.Cut{Start: last, End: last + 2, Put: "0"}))
	if r := d.check(d.place, ""); r.Delivers || strings.Count(says(r, Bad), "time limit 0; set it to 5 s") != 1 || says(r, Note) != "" {
		t.Errorf("without time the report is %+v", r)
	}
}

// Rules: SETUP-7.1
func FuzzJSONSettings(f *testing.F) {
	f.Add([]byte("{\"hooks\": {\"Stop\": [ /* a */ {\"hooks\": [{\"command\": \"x\"}]}, ]}}"))
	f.Fuzz(func(t *testing.T, text []byte) {
		editor := claudeCode().hookFile.editor
		after, err := editor.set(text, Options{Command: []string{"/tundish", "pull", "--as", "a", "--hook", "claude-code"}})
		if err != nil {
			return
		}
		back, err := editor.unset(after, append([]byte{}, text...))
		if err == nil && len(text) > 0 {
			if _, err := edit.ParseJSON(back); err != nil {
				t.Errorf("%q becomes %q", text, back)
			}
		}
	})
}
