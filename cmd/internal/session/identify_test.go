package session

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/tundish-go/tundish/app"
)

// Rules: SES-4.1, SES-4.2
func TestANameStaysWithItsSession(t *testing.T) {
	d := newDesk(t)
	folder := d.clone("app", "me/app", "main")
	first, second := d.claude(folder, "app.claude "), d.claude(filepath.Join(folder, "src"), "app.claude-2 ")
	d.has(d.start("codex", folder).fire("SessionStart"), "You are app.codex ")
	d.send("app.claude", "for the first")
	first.kill()

	second.hook.Input.Source = "clear"
	d.must(d.End(t.Context(), d.inbox, &second.hook))
	second.show("cleared")
	second.hook.Input.Folder = d.Home
	d.has(second.fire("SessionStart"), "You are app.claude-2 ")
	d.isEmpty(second.fire("Stop"))
	d.has(d.claude(folder, "app.claude ").fire("Stop"), "for the first")

	second.hook.Input.Source = "prompt_input_exit"
	d.must(d.End(t.Context(), d.inbox, &second.hook))
	d.claude(folder, "app.claude-2 ")
}

// Rules: SES-4.3
func TestFoldersOfOneNameGetDifferentNames(t *testing.T) {
	d := newDesk(t)
	one, two := d.clone("a/app", "me/app", "main"), d.clone("b/app", "me/app", "main")
	d.claude(one, "app.claude ").kill()
	d.claude(two, "app-")
	d.elsewhere().claude(one, "app-")
	d.must(os.Symlink(one, filepath.Join(d.Home, "link")))
	d.claude(filepath.Join(d.Home, "link"), "app.claude ")
}

// Rules: SES-4.4, SES-5.1
func TestTheHostsRoleIsShared(t *testing.T) {
	d := newDesk(t)
	folder := d.clone("app", "me/app", "main")
	first, second := d.claude(folder, "app.claude "), d.claude(folder, "app.claude-2 ")
	d.send("claude-code", "for any")
	d.has(second.woken(), "for any")
	d.isEmpty(first.woken())
	for _, call := range []Call{{Getenv: second.hook.Getenv}, {Getenv: first.hook.Getenv, Session: second.hook.Input.Conversation}} {
		want := Caller{Host: "claude-code", Key: d.Records.ByConversation("claude-code", second.hook.Input.Conversation).Key, Name: "app.claude-2", Sender: "app.claude-2", Also: []string{"claude-code"}}
		if diff := cmp.Diff(want, d.Caller(call)); diff != "" {
			t.Error(diff)
		}
	}
}

// Rules: SES-6.1, SES-6.2
func TestCodexExecLeavesTheMailOfItsParent(t *testing.T) {
	d := newDesk(t)
	parent := d.start("claude-code", d.Home)
	parent.env["TUNDISH_AS"] = "fixer"
	parent.fire("SessionStart")
	d.send("fixer", "letter")
	d.send("codex", "letter")
	run := d.start("codex", d.Home)
	run.hook.Input.Transcript = filepath.Join(d.Home, "rollout.jsonl")
	d.write(run.hook.Input.Transcript, `{"payload":{"source":"exec"}}`)
	d.isEmpty(run.fire("SessionStart"))
	run.env = parent.env
	d.isEmpty(run.fire("SessionStart"))
	run.env = map[string]string{"TUNDISH_AS": "fixer"}
	d.has(run.fire("SessionStart"), "letter")
}

// Rules: SES-7.2
func TestMailOffTheScreenComesAgain(t *testing.T) {
	d := newDesk(t)
	w := d.start("claude-code", d.clone("app", "me/app", "main"))
	var opened time.Time
	w.hook.Host.Sessions.Loaded = func(string) map[string]time.Time { return map[string]time.Time{"new": opened} }
	w.hook.Host.Sessions.Detached = true
	w.hook.Host.Sessions.ShortName, w.env["CLAUDE_CODE_ENTRYPOINT"] = "sleep", "" // the host that runs
	w.show("old")
	w.fire("SessionStart")
	d.send("app.sleep", "letter 1")
	d.has(w.fire("Stop"), "letter 1")
	opened = time.Now()
	d.send("app.sleep", "letter 2")
	d.has(w.fire("Stop"), "letter 2")
	w.show("new")
	again := w.fire("SessionStart")
	d.has(again, "letter 2")
	d.has(again, "letter")
	d.isEmpty(w.fire("Stop"))
	d.send("app.sleep", "letter 3")
	w.show("old")
	d.isEmpty(w.fire("Stop"))
	w.show("new")
	d.has(w.fire("Stop"), "letter 3")
}

// A notice can be on its way while the user types /clear.
// Rules: SES-7.1
func TestAHookLeavesMailUnreadWhileTheScreenIsUncertain(t *testing.T) {
	d := newDesk(t)
	w := d.start("claude-code", d.clone("app", "me/app", "main"))
	isOpening := false
	w.hook.Host.Sessions.Loaded = func(string) map[string]time.Time { return nil }
	w.hook.Host.Sessions.Opening = func(string) bool { return isOpening }
	w.hook.Host.Sessions.Detached = true
	w.hook.Host.Sessions.ShortName, w.env["CLAUDE_CODE_ENTRYPOINT"] = "sleep", "" // the host that runs
	w.fire("SessionStart")
	d.send("app.sleep", "letter")

	isOpening = true
	d.isEmpty(w.fire("Stop"))
	isOpening = false
	d.has(w.fire("Stop"), "letter")
}

// Rules: SES-8.2, SES-15.2
func TestSessionStateFollowsItsHost(t *testing.T) {
	d := newDesk(t)
	folder := d.clone("app", "me/app", "main")
	w := d.claude(folder, "app.claude ")
	is := func(state State, dialog string) {
		t.Helper()
		got, err := d.Agent("app.claude", time.Now())
		d.must(err)
		want := Session{Host: "claude-code", Folder: folder, Branch: "main", State: state, Dialog: dialog}
		if state != Closed {
			want.Upstream = Upstream{Server: "example.com", Repo: "me/app", Branch: "main"}
		}
		if diff := cmp.Diff([]Session{want}, got.Sessions); diff != "" {
			t.Error(diff)
		}
	}
	is(Idle, "")
	w.fire("UserPromptSubmit")
	w.status(`{"status":"busy"}`)
	is(Working, "")
	w.status(`{"status":"waiting","waitingFor":"permission prompt"}`)
	is(Waiting, "permission prompt")
	d.send("app.claude", "letter")
	d.isEmpty(w.woken())
	w.status(`{"status":"idle"}`) // Esc, at which no hook runs
	is(Idle, "")
	d.has(w.woken(), "letter")
	w.kill()
	is(Closed, "")
	d.Sweep(t.Context(), d.inbox)
	is(Closed, "")
}

// Rules: SES-8.4
func TestOldSessionsAreForgotten(t *testing.T) {
	d := newDesk(t)
	for _, name := range []string{"read", "unread"} {
		d.claude(d.clone(name, "me/app", name), name+".claude ").kill()
	}
	d.send("unread.claude", "letter")
	d.Sweep(t.Context(), d.inbox)
	d.must(os.RemoveAll(filepath.Join(d.Home, "read")))
	if a, err := d.Agent("read.claude", time.Now().Add(8*day)); err != nil || !a.Gone {
		t.Errorf("after a week it is %+v, %v", a, err)
	}
	files, _ := filepath.Glob(filepath.Join(d.Records.Folder(), "closed/*"))
	for _, file := range append(files, filepath.Join(d.Records.Folder(), "tidied")) {
		d.must(os.Chtimes(file, time.Time{}, time.Now().Add(-8*day)))
	}
	d.claude(d.clone("b/unread", "me/app", "main"), "unread-")
	agents, err := d.inbox.Agents(t.Context())
	if err != nil || slices.ContainsFunc(agents, func(a app.Agent) bool { return a.Name == "read.claude" }) {
		t.Errorf("the agents are %+v, %v", agents, err)
	}
	d.claude(d.clone("b/read", "me/app", "main"), "read.claude ")
	d.has(d.claude(filepath.Join(d.Home, "unread"), "unread.claude ").fire("Stop"), "letter")
}

// A sandbox or another container cannot see the host, and must not close its session.
// Rules: SES-8.2
func TestSessionIsNotClosedByWhoCannotSeeItsHost(t *testing.T) {
	d := newDesk(t)
	w := d.claude(d.clone("app", "me/app", "main"), "app.claude ")
	s := d.Records.Sessions()[0]
	if s.StartTime += "0"; d.Alive(s) {
		t.Error("a later process with the same id counts as the host")
	}
	w.kill()
	if s.PIDNamespace = "another"; !d.Alive(s) {
		t.Error("a session of another container counts as closed")
	}
	d.must(os.Chtimes(filepath.Join(d.Records.Folder(), "open/"+s.Key), time.Time{}, time.Now().Add(-time.Hour)))
	if d.Alive(s) {
		t.Error("it stays open without a sign of life")
	}
}

// Rules: SES-5.3
func TestAMissedGreetingComesWithThePrompt(t *testing.T) {
	d := newDesk(t)
	w := d.start("claude-code", d.clone("app", "me/app", "main"))
	w.hook.Input.Typed = true
	d.has(w.fire("UserPromptSubmit"), "You are app.claude ")
	d.isEmpty(w.fire("UserPromptSubmit"))
}

// Rules: SES-4.1
func TestTwoAddressesOfOneServerShareNoName(t *testing.T) {
	d := newDesk(t)
	folder := d.clone("app", "me/app", "main")
	desk{d.night, Open(d.Home, d.Home+"/localhost", true)}.claude(folder, "app.claude")
	desk{d.night, Open(d.Home, d.Home+"/127.0.0.1", true)}.claude(folder, "app.claude-2")
}

// Rules: SES-13.3
func TestSoleReadersAreRolesWithOneOpenSession(t *testing.T) {
	d := newDesk(t)
	folder := d.clone("app", "me/app", "main")
	first := d.claude(folder, "app.claude")
	d.claude(folder, "app.claude-2")
	d.isEmpty(d.SoleReaders()["claude-code"])
	first.kill()
	d.has(d.SoleReaders()["claude-code"], "app.claude-2")
}
