package web

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/session"
)

// inOrder checks that a text has these parts, one after the other.
func inOrder(t *testing.T, text string, parts ...string) {
	t.Helper()
	rest := text
	for _, part := range parts {
		var found bool
		if _, rest, found = strings.Cut(rest, part); !found {
			t.Fatalf("%q is missing or too early in\n%s", part, text)
		}
	}
}

// lacks checks that a text has none of these parts.
func lacks(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if strings.Contains(text, part) {
			t.Fatalf("%q is in\n%s", part, text)
		}
	}
}

// answerTo returns what the command that has asked would print.
func (r *rig) answerTo(question app.Sent) string {
	r.Helper()
	var out strings.Builder
	_, err := r.inbox.TakeAnswer(r.Context(), question, &out, nil)
	r.must(err)
	return strings.TrimSpace(out.String())
}

// Rules: WEB-2.1, WEB-2.2, WEB-12.1, SEE-1.6
func TestAllOpenMessagesAreCountedAndReachable(t *testing.T) {
	r := newRig(t)
	r.send("docs", "ann", "the oldest")
	r.question("fixer", "ann", "May I drop it?")
	ended := r.page.Sessions.LockQuestion(2)
	for i := range 60 {
		r.send("planner", "ann", fmt.Sprint("step ", i))
	}
	r.clock.at.Add(300)
	inOrder(t, r.get("/"), "<title>(62) ", "has waited 5 minutes for you", "May I drop it?", "step 59", `"/?skip=20" rel="next">42 older messages`, "Done with these 19")
	inOrder(t, r.get("/?skip=60"), "step 0", "the oldest")
	inOrder(t, r.get("/?skip=80"), "May I drop it?", "42 older")
	status, err := r.page.Status(t.Context(), "ann")
	r.must(err)
	inOrder(t, fmt.Sprint(status.NeedsUser), "fixer has waited 5 minutes for ann: May I drop it?", "step 59", "57 more messages")
	ended(false)
	inOrder(t, r.get("/?skip=59"), "step 0", "and stopped waiting", "May I drop it?", "the oldest")

	_, to, header := r.ask("POST", "/do/ack", "as=ann&subscription=mail:ann&item=3&item=4")
	inOrder(t, to+r.get(header.Get("Location")), "<title>(60) ", "Done with 2 messages.", "/do/undo", `value="3"`, `value="4"`, "Undo")
}

// Rules: WEB-9.1, WEB-9.2
func TestFieldShowsWhichMessageItAnswers(t *testing.T) {
	r := newRig(t)
	r.question("fixer", "reviewer", "May I merge?")
	inOrder(t, r.get("/agent?name=fixer"), "Has waited", ">reviewer</a>", "May I merge?", `id="letter-1"`, ">unread<", "/do/send")
	r.send("ann", "fixer", "Keep the schema")
	r.pull("mail:fixer", "fixer")
	r.question("fixer", "ann", "A long story.\nWhich one?")
	r.send("fixer", "ann", "progress")
	for range 60 {
		r.send("reviewer", "fixer", "noise")
	}
	inOrder(t, r.get("/agent?name=fixer"), `data-question="3"`, ">read<", "Keep the schema", "A long story.", "progress", "/do/send")
	for re, want := range map[string]string{
		"3": "#3</a>: Which one?", "4": "#4</a>: progress", "0": "Write to fixer", "5": "Write to fixer", "999": "#999 was taken back or deleted",
	} {
		inOrder(t, r.get("/agent?name=fixer&re="+re), `<form class="write"`, want)
	}
	r.reply(3, "The first")
	inOrder(t, r.get("/agent?name=fixer"), ">open<", "progress", "The first", "/do/send")
}

// Rules: WEB-3.2
func TestFormWorksOnceAcrossARestart(t *testing.T) {
	r := newRig(t)
	r.send("fixer", "ann", "Which one?")
	for range 2 {
		r.post("reply", "item", "1", "text", "The first", "once", "A")
		r.post("send", "to", "fixer", "text", "Deploy", "once", "A")
		r.post("send", "to", "fixer", "text", "Deploy now", "once", "A")
		r.page.outcomes = outcomes{}
	}
	if _, n, err := r.inbox.OpenMail(t.Context(), app.OpenMail{To: "fixer"}); n != 3 {
		t.Errorf("fixer has %d messages (%v)", n, err)
	}
}

// Rules: WEB-3.2
func TestExtendedDraftRepeatsNothingAfterARestart(t *testing.T) {
	r := newRig(t)
	r.send("fixer", "ann", "Which one?")
	send := func(once, text string) string {
		r.page.outcomes = outcomes{}
		return r.press("reply", "item", "1", "open", "yes", "text", text, "once", once)
	}

	lacks(t, send("A", "The first."), "already arrived")
	inOrder(t, send("A", "The first. Add a test."), "its beginning had already arrived")
	send("A", "The first. Add a test.\r\nThen push.")
	inOrder(t, send("A", "The first. Add a test."), "was not repeated")
	r.wantMail("fixer", "1:The first.,1:Add a test.,1:Then push.")
}

// Rules: WEB-3.2
func TestRewrittenOrNewDraftIsSentWhole(t *testing.T) {
	r := newRig(t)
	for _, draft := range [][2]string{{"A", "Go"}, {"A", "Good work"}, {"A", "Good work so far"}, {"B", "Go on"}} {
		r.post("send", "to", "fixer", "text", draft[1], "once", draft[0])
	}
	r.wantMail("fixer", "0:Go,0:Good work,0:so far,0:Go on")
}

// Rules: WEB-6.6
func TestSearchFindsTextThatWasCopiedFromThePage(t *testing.T) {
	r := newRig(t)
	r.publish("events", "", `{"n":5,"m":6}`)
	r.publish("events", "", `{"n":55,"m":6}`)
	inOrder(t, r.get("/item?id=1"), "&#34;n&#34;: 5,")
	for _, path := range []string{"/queue?", "/queue?name=events&"} {
		page := r.get(path + "find=%22n%22%3A+5%2C")
		inOrder(t, page, `id="item-1"`)
		lacks(t, page, `id="item-2"`)
	}
}

// Rules: WEB-6.4
func TestSearchListsMessagesFirst(t *testing.T) {
	r := newRig(t)
	r.send("docs", "ann", "it swallows less")
	r.send("reviewer", "fixer", strings.Repeat("Fine so far. ", 50)+"Line 42 Swallows the error")
	for range 30 {
		r.publish("github", "", `"swallows fly"`)
	}
	inOrder(t, r.get("/queue?find=swallows"), "reviewer: …", "Line 42 Swallows", "swallows less", "#32<", `before=8&amp;find=swallows&amp;in=events"`)
	inOrder(t, r.get("/queue?find=swallows&in=events&before=8"), "<h2>5 items", "#7<", "#3<")
}

// Rules: WEB-1.3
func TestAgentsAreGroupedByRepository(t *testing.T) {
	r := newRig(t)
	r.team()
	r.page.snapshots.waitUntilFresh(t.Context(), nil)
	inOrder(t, r.get("/"), "<h3>me/api", ">api.codex<", "has waited 2 minutes for", ">api.claude<",
		"<h3>me/shop", ">search.codex<", "idle", "PR #209", "has conflicts", ">shop.claude<", "on fix/limit", "PR #212", "checks failed: test")

	main, linked := t.TempDir(), t.TempDir()
	own := filepath.Join(main, ".git/worktrees/linked")
	r.must(os.MkdirAll(own, 0o700))
	r.must(os.WriteFile(filepath.Join(own, "commondir"), []byte("../..\n"), 0o600))
	r.must(os.WriteFile(filepath.Join(linked, ".git"), []byte("gitdir: "+own+"\n"), 0o600))
	r.page.snapshots.wait()
	r.sessions(map[string]session.Agent{"a": {Sessions: []session.Session{{Folder: linked}}}, "b": {Sessions: []session.Session{{Folder: main}}}})
	r.page.snapshots.waitUntilFresh(t.Context(), nil)
	inOrder(t, r.get("/"), "<h3>"+main+"<", ">a</a>", ">b</a>", "<h3>Without a session here")
}

// Rules: WEB-1.1
func TestPageShowsAnItemsLastError(t *testing.T) {
	r := newRig(t)
	r.village()
	_, err := r.inbox.Nack(t.Context(), app.Nack{Items: []int64{44}, Subscriber: "fixer", Reason: "no <notes>"})
	r.must(err)
	r.page.snapshots.waitUntilFresh(t.Context(), nil)
	inOrder(t, r.get("/"), "Write the release notes", "no &lt;notes&gt;", "Deliver again")
	inOrder(t, r.get("/item?id=44"), "attempt 1 failed in jobs", "no &lt;notes&gt;")
}
