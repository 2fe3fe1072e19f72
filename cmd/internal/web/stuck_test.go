package web

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/builds"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/forges"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/short"
)

// mute says what the watcher says of a branch whose failures wake nobody any more.
func (r *rig) mute() {
	alert := domain.JSON(builds.WatchAlert{Code: builds.WatchMuted, Text: "muted", Confirmed: noon})
	_, err := r.inbox.CommitState(r.Context(), app.StateChange{Name: builds.AlertPrefix + "github.com/me/app main", Data: func([]int64) ([]byte, error) { return []byte(alert), nil }})
	r.must(err)
}

// Rules: SEE-3.1, WEB-12.1
func TestPageStatusAndStreamShareOneList(t *testing.T) {
	r := newRig(t)
	r.question("fixer", "ann", "May I merge?")
	r.send("docs", "ann", "a note")
	r.mute()
	r.page.snapshots.waitUntilFresh(t.Context(), nil)
	status, err := r.page.Status(t.Context(), "ann")
	r.must(err)
	for _, text := range []string{r.get("/"), fmt.Sprint(status.NeedsUser)} {
		inOrder(t, text, "May I merge?", "wakes nobody", "a note")
	}
	inOrder(t, r.get("/outbox"), "<title>(3) ")
	mail, err := r.page.agendaJSON(t.Context())
	r.must(err)
	inOrder(t, mail, `"open":3`, "wakes nobody")
}

// Rules: WEB-3.7
func TestDoneLeavesNobodyWaitingInSilence(t *testing.T) {
	r := newRig(t)
	first := r.question("fixer", "ann", "May I merge?")
	r.question("docs", "ann", "May I publish?")
	inOrder(t, r.click(r.click(r.get("/"), "Decline…"), "Decline the question"), "Done with #1", "no answer")
	if got := r.answerTo(first); got != declinedAnswer {
		t.Errorf("the agent has got %q", got)
	}
	_, err := r.inbox.AckMany(t.Context(), app.AckMany{Items: []int64{2}, Subscriber: "ann", Subscription: "mail:ann"})
	r.must(err)
	inOrder(t, r.get("/"), "<title>(1) ", "has waited", "May I publish?", "/do/reply")
}

// Rules: WEB-5.1
func TestEndOfAWaitIsAnnouncedAtTheNextProbe(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	endWait := r.page.Sessions.LockQuestion(r.question("fixer", "ann", "May I merge?").ID)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()

	quietProbes := 0
	r.page.monitorChanges(ctx, func() {
		if quietProbes++; quietProbes == 1 {
			endWait(false)
		}
	}, func() {
		if quietProbes > 0 {
			stop()
		}
	})
	if quietProbes > 1 {
		t.Errorf("%d probes have missed it", quietProbes-1)
	}
}

// Rules: WEB-2.3
func TestAllDeadLettersCount(t *testing.T) {
	for parked, rows := range map[int]int{5: 5, 14: 10} {
		r := newRig(t)
		rules := inbox.DefaultRules("jobs")
		rules.Share, rules.Consume, rules.MaxAttempts = inbox.One, inbox.OnAck, 1
		r.subscribe("jobs", "fixer", rules)
		for range parked {
			id := r.publish("jobs", "", "1")
			r.pull("jobs", "fixer")
			_, err := r.inbox.Nack(t.Context(), app.Nack{Items: []int64{id}, Subscriber: "fixer"})
			r.must(err)
		}
		r.page.snapshots.waitUntilFresh(t.Context(), nil)
		page := r.get("/")
		inOrder(t, page, fmt.Sprintf("Needs you <small>%d<", parked))
		if got := strings.Count(page, "Deliver again"); got != rows || strings.Contains(page, "failed on every attempt") != (parked > rows) {
			t.Errorf("%d dead letters have %d rows", parked, got)
		}
	}
}

// Rules: SES-9.14
func TestAConversationLeavesOutTheNewsOfAnotherServer(t *testing.T) {
	r := newRig(t)
	r.team()
	r.publish("github-watch", "me/shop:fix/limit", `{"text":"failed on its own server","host":"github.com"}`)
	r.publish("github-watch", "me/shop:fix/limit", `{"text":"passed on another server","host":"ghe.test"}`)
	r.page.snapshots.waitUntilFresh(t.Context(), nil)
	if page := r.get("/agent?name=shop.claude"); !strings.Contains(page, "its own server") || strings.Contains(page, "another server") {
		t.Error(page)
	}
}

// Rules: WEB-9.4
func TestAConversationHasTheFailuresOfItsBranch(t *testing.T) {
	r := newRig(t)
	r.team()
	r.publish("github-watch", "me/shop:fix/limit", `{"text":"me/shop: test failed on fix/limit at 9f2c1e7\n--- FAIL: TestLimit (0.00s)\n    cart_test.go:41: an order of 500 passes"}`)
	r.publish("github-watch", "me/shop:fix/limit-2", `{"text":"of another branch"}`)
	r.send("shop.claude", "ann", "I look at it")
	r.page.snapshots.waitUntilFresh(t.Context(), nil)
	page := r.get("/agent?name=shop.claude")
	inOrder(t, page, `href="https://github.com/me/shop/pull/212/checks"`, "checks failed", "Shall I apply it", "--- FAIL: TestLimit", "I look at it",
		`href="/queue?find=me%2Fapi%3Amain&amp;name=github-watch"`)
	if strings.Contains(page, "another branch") {
		t.Error(page)
	}
}

// Rules: WEB-7.2
func TestADayNeedsNoMouse(t *testing.T) {
	r := newRig(t)
	r.send("docs", "ann", "The guide is merged")
	r.send("planner", "ann", "The plan is ready")
	asked := r.question("fixer", "ann", "May I run rm -rf build/*/cache/*?")
	b := r.open()
	b.screen(1280, "light")
	b.visit("/")
	press := func(keys string) { t.Helper(); run(b, chromedp.KeyEvent(keys)) }
	at := func(selector string) {
		t.Helper()
		b.Until(fmt.Sprintf("document.activeElement.matches(%q)", selector))
	}
	write := func(text string) {
		b.Shortcut("a")
		at("textarea")
		press(text)
	}
	press("j")
	write("No")
	press(kb.Escape)
	at("#letter-3 .who")
	b.drafts("3=No")
	write(kb.Backspace + kb.Backspace + "Yes")
	press(kb.Tab + kb.Enter)
	at("#letter-2 .who")
	press("d")
	at("#letter-1 .who")
	b.SeeNotice("Done with #2")
	press("u")
	b.See("#needs", "The plan is ready")
	at("#letter-1 .who")
	press(kb.Enter)
	b.Until("location.pathname === '/agent' && !document.getElementById('live').hidden")
	write("Thanks")
	press(kb.Tab + kb.Enter)
	b.See(".mine", "Thanks")
	at("#talk *")
	if got := r.answerTo(asked); got != "Yes" {
		t.Errorf("the agent has got %q", got)
	}
}

// frozen holds back all that a server writes while its lock is held.
type frozen struct {
	http.ResponseWriter
	*sync.RWMutex
}

func (f frozen) Unwrap() http.ResponseWriter { return f.ResponseWriter }

func (f frozen) Write(text []byte) (int, error) {
	f.RLock()
	defer f.RUnlock()
	return f.ResponseWriter.Write(text)
}

// Rules: WEB-5.5
func TestAFrozenServerIsNoticed(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	r.send("docs", "ann", "Which one?")
	var freeze sync.RWMutex
	handler := r.page.handler()
	served := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) { handler.ServeHTTP(frozen{w, &freeze}, q) }))
	t.Cleanup(served.Close)
	r.url = served.URL
	b := r.open()
	b.See("#live", "live")
	run(b, chromedp.Click("#letter-1 summary"))
	run(b, chromedp.SendKeys("#letter-1 textarea", "The first"))
	freeze.Lock()
	thaw := sync.OnceFunc(freeze.Unlock)
	context.AfterFunc(t.Context(), thaw)
	b.Until("document.title.startsWith('(offline) (1) ')")
	b.See("#live", "no answer")
	run(b, chromedp.Click(".write button"))
	b.SeeNotice("Not stored yet")
	thaw()
	b.SeeNotice("Your answer to #1 was sent to docs.")
	b.Until("document.title === 'Inbox · tundish' && document.getElementById('live').textContent === 'live'")
}

// Rules: WATCH-18.1
func TestThePageHasTheWordsAndLinksOfEachForge(t *testing.T) {
	r := newRig(t)
	r.page.Builds.WatchedServers = func() forges.Servers {
		return forges.Servers{"lab.test": {Kind: forges.GitLab, API: "https://lab.test:8443/api/v4"}}
	}
	branch := session.Upstream{Server: "lab.test", RealServer: "lab.test", Repo: "me/app", Branch: "fix"}
	summary := func([]int64) ([]byte, error) {
		return []byte(`{"checks":"failed","pull":7,"pull_state":"open","verdict":{"forge":"gitlab"}}`), nil
	}
	_, err := r.inbox.CommitState(t.Context(), app.StateChange{Name: builds.BranchPrefix + builds.BranchKey(branch), Data: summary})
	r.must(err)
	r.publish("github-watch", "me/app:fix", `{"text":"test failed","host":"lab.test"}`)
	r.sessions(map[string]session.Agent{
		"app.claude": {CanWake: true, Sessions: []session.Session{{Host: "claude-code", Branch: "fix", State: session.Idle, Upstream: branch}}},
	})
	r.page.snapshots.waitUntilFresh(t.Context(), nil)

	page := r.get("/agent?name=app.claude")
	inOrder(t, page, "MR !7", `href="https://lab.test:8443/me/app/-/merge_requests/7/pipelines"`, "<b>GitLab</b>", "test failed")
	if strings.Contains(page, "GitHub") {
		t.Error(page)
	}
}
