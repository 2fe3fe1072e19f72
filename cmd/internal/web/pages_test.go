package web

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/tundish-go/tundish/cmd/internal/domain/prompts"
	"github.com/tundish-go/tundish/cmd/internal/netprogram"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain/inbox"
)

// The pages of a small inbox are as stored in testdata. With TUNDISH_WEB_RECORD set, the
// test stores them: read the difference before you commit it.
// Rules: WEB-1.1, WEB-2.1, WEB-4.1
func TestPagesMatchTheirGoldenFiles(t *testing.T) {
	r := newRig(t)
	r.village()
	r.page.snapshots.waitUntilFresh(t.Context(), nil)
	for name, path := range map[string]string{
		"home": "/", "agent": "/agent?name=reviewer&next=1", "queue": "/queue?name=jobs", "item": "/item?id=40", "message": "/item?id=42",
		"outbox": "/outbox", "find": "/queue?find=lint",
	} {
		got, file := r.getWhole(path), filepath.Join("testdata", name+".html")
		for _, group := range []string{"\n\n\n", "\n\n"} {
			got = strings.ReplaceAll(got, group, "\n")
		}
		got = strings.NewReplacer(r.prompts[0], "ob_1", prompts.ShortID(r.prompts[0]), "1").Replace(got)
		if os.Getenv("TUNDISH_WEB_RECORD") != "" {
			r.must(os.WriteFile(file, []byte(got), 0o600))
		}
		want, err := os.ReadFile(file)
		r.must(err)
		if diff := cmp.Diff(strings.Split(string(want), "\n"), strings.Split(got, "\n")); diff != "" {
			t.Errorf("%s (- wanted, + got)\n%s", name, diff)
		}
	}
}

// Rules: VIEW-1.3
func TestPreviewShowsAsMuchMailAsAHookDelivers(t *testing.T) {
	r := newRig(t)
	r.subscribe("builds", "fixer", inbox.DefaultRules("ci"))
	for range 40 {
		r.publish("ci", "", `"`+strings.Repeat("x", 70)+`"`)
	}
	r.page.snapshots.waitUntilFresh(t.Context(), nil)
	inOrder(t, r.get("/agent?name=fixer&next=1"), "will read it", "delivered=40 more=0")
}

// A row says what an item is about, also one of a real webhook.
// Rules: WEB-1.1
func TestRowSummarizesItsItem(t *testing.T) {
	for payload, want := range map[string]string{
		`{"title":"lint\nfails","action":"x"}`: "lint fails", `[1,2]`: "[1,2]", `{"name":7,"n":1}`: `{"name":7,"n":1}`, `"plain"`: "plain",
		`{"action":"opened","issue":{"id":1,"title":"Spelling error"},"repository":{"name":"app"}}`:             "issue opened: Spelling error",
		`{"action":"completed","workflow_run":{"name":"CI","display_title":"Fix it","conclusion":"timed_out"}}`: "workflow run completed timed out: Fix it",
		`{"ref":"refs/heads/main","head_commit":{"message":"Use a lock"}}`:                                      "head commit: Use a lock",
		`{"ref":"refs/heads/main","head_commit":null}`:                                                          "refs/heads/main",
		`{"action":"submitted","review":{"body":null},"pull_request":{"title":"Fix it"}}`:                       "review submitted: Fix it",
		`{"object_kind":"merge_request","object_attributes":{"title":"Draft"}}`:                                 "merge request: Draft",
		strings.Repeat("ü", 100): strings.Repeat("ü", 80) + "…",
	} {
		if got := service.Summary([]byte(payload)); got != want {
			t.Errorf("%s: %q", payload, got)
		}
	}
}

// An empty inbox shows how to begin, and looking at it makes nothing.
// Rules: WEB-1.1, WEB-7.1
func TestEmptyInboxShowsHowToBegin(t *testing.T) {
	r := newRig(t)
	for path, want := range map[string]string{
		"/": "tundish init", "/outbox": "tundish outbox accept", "/agent?name=x": "Nobody has read mail under this name yet",
		"/queue?name=..": "There is no queue of this name", "/queue?find=x": "No item has this text",
	} {
		if text := r.get(path); !strings.Contains(text, want) {
			t.Errorf("%s lacks %q\n%s", path, want, text)
		}
	}
	for path, want := range map[string]int{"/item?id=7": 404, "/item?id=x": 400, "/agent?name=a/b": 400, "/nowhere": 404} {
		if status, text, _ := r.ask(http.MethodGet, path, ""); status != want {
			t.Errorf("%s: %d\n%s", path, status, text)
		}
	}
}

// Rules: WEB-10.4
func TestPagesShowHiddenCharactersOfWhatAPersonApproves(t *testing.T) {
	const code, shown = "left\u202eright", `left<mark>\u202e</mark>right`
	r := newRig(t)
	payload := r.publish("plain", "key", `"`+code+`"`)
	r.send("eve", "ann", strings.Repeat("A long message.\n", 20)+"May I run `"+code+"`?")
	r.stopped("app", "session", code)
	for path, times := range map[string]int{
		fmt.Sprint("/item?id=", payload):   1,
		fmt.Sprint("/item?id=", payload+1): 2, // as Markdown, and as it was written
		"/agent?name=eve":                  2, // in the text, and below the fold
		"/outbox":                          1,
	} {
		if _, page, _ := r.ask(http.MethodGet, path, ""); strings.Count(page, shown) != times {
			t.Errorf("%s does not show the escape %d times:\n%s", path, times, page)
		}
	}
}

// What publishers and hosts write is text on every page.
// Rules: SEC-5.1
func TestHostileTextStaysText(t *testing.T) {
	const evil = `<script>alert(1)</script>"'><img src=x onerror=alert(1)>` + "\u202e"
	r := newRig(t)
	payload := fmt.Sprintf("%q", evil)
	id := r.publish("plain", evil[:56], `{"text":`+strings.ReplaceAll(payload, `\u202e`, "")+`}`)
	r.subscribe("plain", "eve", inbox.DefaultRules("plain"))
	r.send("eve", "ann", evil)
	r.send("eve", "ann", "javascript:alert(1)")
	r.stopped("w<script>", "s<script>", evil)
	status, text := r.post("send", "to", evil, "text", "x")
	if status != http.StatusBadRequest {
		t.Error(status)
	}
	for _, path := range []string{"/", "/outbox", "/queue?name=plain", fmt.Sprint("/item?id=", id), "/agent?name=ann", "/agent?name=eve&next=1", "/queue?find=%3Cscript%3E", "/queue?name=%3Cscript%3E", "/item?id=%3Cscript%3E", "/agent?name=%3Cscript%3E"} {
		_, page, _ := r.ask(http.MethodGet, path, "")
		text += page
	}
	for _, bad := range []string{"<script>", "<img", "onerror=alert(1)>\"", `href="javascript:`, "\u202e"} {
		if at := strings.Index(text, bad); at >= 0 {
			t.Errorf("%q is in %s", bad, text[max(0, at-300):at+50])
		}
	}
}

// A long payload is cut on the page, and whole in the download. A form that is too long is
// refused.
// Rules: SEC-5.2
func TestLongPayloadIsCutOnThePageAndWholeInTheDownload(t *testing.T) {
	r := newRig(t)
	payload := `"` + strings.Repeat("ä", 8<<20-1) + `"`
	id := r.publish("big", "", payload)
	for _, path := range []string{fmt.Sprint("/item?id=", id), "/queue?name=big", "/"} {
		if text := r.get(path); len(text) > 200_000 || !strings.Contains(text, "</html>") {
			t.Errorf("%s has %d bytes", path, len(text))
		}
	}
	_, whole, header := r.ask(http.MethodGet, fmt.Sprint("/payload?id=", id), "")
	if whole != payload || !strings.HasPrefix(header.Get("Content-Disposition"), "attachment") {
		t.Errorf("%d bytes, %v", len(whole), header)
	}
	if status, _, _ := r.ask(http.MethodPost, "/do/send", "to=x&text="+string(bytes.Repeat([]byte("x"), 1<<20))); status != http.StatusBadRequest {
		t.Error(status)
	}
}

// Rules: WEB-3.4
func TestReadOnlyPageHasNoFormsAndChangesNothing(t *testing.T) {
	r := newRig(t, func(d *netprogram.WebDeps) { d.ReadOnly = true })
	r.village()
	if text := r.get("/") + r.get("/agent?name=reviewer") + r.get("/outbox") + r.get("/item?id=42"); strings.Contains(text, `method="post"`) {
		t.Error(text)
	}
	if status, text := r.post("send", "to", "reviewer", "text", "x"); status != http.StatusBadRequest || !strings.Contains(text, "--read-only") {
		t.Error(status, text)
	}
}

// Rules: SES-8.10
func TestPageShowsTheSessionsOfAnAgent(t *testing.T) {
	r := newRig(t)
	sessions := []session.Session{{Host: "codex", Folder: "/home/ann/<app>", Branch: "fix/login", State: session.Waiting}}
	r.sessions(map[string]session.Agent{"app.codex": {Sessions: sessions}})
	for _, path := range []string{"/agent?name=app.codex", "/"} {
		if _, text, _ := r.ask("GET", path, ""); !strings.Contains(text, "waits for an answer</b> · codex in ~/&lt;app&gt; on fix/login") {
			t.Errorf("%s shows\n%s", path, text)
		}
	}
}

// Rules: SES-8.10
func TestThePageListsPushedBranchesAndAUsageLimit(t *testing.T) {
	r := newRig(t)
	one := session.Session{Host: "codex", Folder: "/home/ann/app", Branch: "b0", State: session.Idle, LimitedUntil: time.Date(2100, 1, 1, 3, 0, 0, 0, time.Local)}
	for _, branch := range []string{"b0", "<b1>", "b2", "b3", "b4", "b5", "b6"} {
		one.Pushed = append(one.Pushed, session.Upstream{Server: "github.com", Repo: "me/app", Branch: branch})
	}
	one.Upstream = one.Pushed[0]
	r.sessions(map[string]session.Agent{"app.codex": {Sessions: []session.Session{one}}})
	_, text, _ := r.ask("GET", "/", "")
	for _, want := range []string{"limited until Jan 1 2100 03:00</b> · codex in ~/app on b0", "pushed &lt;b1&gt;", "pushed b5", "and 1 more"} {
		if !strings.Contains(text, want) || strings.Contains(text, "pushed b0") {
			t.Errorf("want %q, and b0 once, in\n%s", want, text)
		}
	}
}
