package web

import (
	"bufio"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/internal/test/short"
)

// The page changes by itself, and keeps what a person types, opens and looks at.
// Rules: WEB-5.1, WEB-5.2
func TestLiveUpdatesKeepWhatThePersonIsDoing(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	r.village()
	b := r.open()
	run(b, chromedp.Click(".letter summary"))
	run(b, chromedp.SendKeys(".letter textarea", "half an ans"))
	run(b, chromedp.Evaluate[chromedp.Void]("window.before = document.activeElement; scrollTo(0, 200)"))
	r.send("reviewer", "ann", "a new question")
	b.Until("document.getElementById('needs').innerText.includes('a new question')")
	kept := run(b, chromedp.Evaluate[string](`[before === document.activeElement, before.isConnected, before.value, before.closest('details').open, scrollY > 0].join()`))
	if kept != "true,true,half an ans,true,true" {
		t.Error(kept)
	}
	run(b, chromedp.SendKeys(":focus", "wer"))
	run(b, chromedp.Click(".letter details[open] button"))
	b.SeeNotice("was sent")
	b.Until("!document.getElementById('needs').innerText.includes('Which one?')")
	letters, err := r.inbox.Letters(t.Context(), "fixer", "ann")
	r.must(err)
	if last := letters[len(letters)-1]; last.Text != "half an answer" || last.From != "ann" {
		t.Errorf("%+v", last)
	}
}

// A page does not wait for a slow reading, so the reading must be over before the browser is told to reload.
// Rules: WEB-5.1
func TestChangeOfTheOutboxIsAnnouncedOnceItIsRead(t *testing.T) {
	r := newRig(t)
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, r.url+"/events", http.NoBody)
	r.must(err)
	request.AddCookie(r.page.guard.newCookie(request.URL.Host))
	stream, err := r.client.Do(request)
	r.must(err)
	defer func() { _ = stream.Body.Close() }()

	r.must(r.store.Hold(t.Context(), "web", outbox.Hold{Reason: "maintenance"}))
	events := bufio.NewScanner(stream.Body)
	for quietProbes := 0; quietProbes < 10 && events.Scan(); {
		r.page.prompts.mu.Lock()
		latest := r.page.prompts.latest
		r.page.prompts.mu.Unlock()

		isRead := latest != nil && len(latest.Holds) == 1
		if events.Text() == "event: changed" && isRead {
			return
		}
		if events.Text() == "event: alive" {
			quietProbes++
		}
	}
	t.Errorf("no change was announced after the pause had been read (%v)", events.Err())
}

// Live updates can be paused. They end before the server does, and when it was upgraded.
// Rules: WEB-5.3
func TestLiveUpdatesCanPauseAndEndWithTheServer(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	r.village()
	b := r.open()
	b.Until("!document.getElementById('live').hidden")
	run(b, chromedp.Click("#live"))
	b.Until("document.getElementById('live').textContent === 'paused'")
	r.send("reviewer", "ann", "while it pauses")
	run(b, chromedp.Click("#live"))
	b.Until("document.body.innerText.includes('while it pauses')")
	run(b, chromedp.Evaluate[chromedp.Void]("document.body.dataset.version = '0.9'"))
	r.send("reviewer", "ann", "after the upgrade")
	b.Until("document.getElementById('live').textContent === 'live: off, reload'")
	run(b, chromedp.Click("#live"))
	b.Until("document.body.innerText.includes('after the upgrade')")
	r.stop()
	b.Until("document.getElementById('live').textContent === 'live: no answer'")
}

// A dead letter is delivered again with one click. What the page says of it stays when the page
// changes.
// Rules: WEB-3.1
func TestDeadLetterIsDeliveredAgainWithOneClick(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	r.village()
	r.post("pause", "subscription", "jobs") // a notice with a warning does not go away by itself
	b := r.open()
	run(b, chromedp.Click(`form[action="/do/unpark"] button`))
	b.SeeNotice("waits for a worker again.")
	b.Until("!document.getElementById('needs').innerText.includes('Dead letter')")
	b.Until("location.pathname + location.search === '/'") // so that a reload does not say it again
	r.send("reviewer", "ann", "a new question")
	b.Until("document.body.innerText.includes('a new question')")
	b.Until("document.querySelector('.notice').innerText.includes('paused')")
}

// The whole page works with keys.
// Rules: WEB-7.2
func TestWholePageWorksWithKeys(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	r.village()
	b := r.open()
	press := func(keys string) { t.Helper(); run(b, chromedp.KeyEvent(keys)) }
	focus := func(want string) {
		t.Helper()
		if got := run(b, chromedp.Evaluate[string]("document.activeElement.textContent || document.activeElement.id || document.activeElement.ariaLabel")); got != want {
			t.Errorf("%q has the focus, not %q", got, want)
		}
	}
	press("j")
	focus("fixer")
	press("j")
	focus("planner")
	press("k")
	focus("fixer")
	press("j")
	b.Shortcut("a")
	focus("Your answer to planner")
	press("Yes, j and k.")
	press(kb.Tab)
	press(kb.Enter)
	b.SeeNotice("was sent")
	press("?")
	b.Until("document.getElementById('keys').open")
	press(kb.Escape)
	b.Until("!document.getElementById('keys').open")
	b.Shortcut("/")
	focus("find")
	press("lint" + kb.Enter)
	b.Until("location.pathname === '/queue' && document.body.innerText.includes('2 items') && !document.getElementById('live').hidden")
	press("j")
	press(kb.Enter)
	b.Until("location.pathname === '/item'")
}

// Pages and dialogs fit a phone, follow the system's colours, and pass the rules of axe-core, if AXE
// names its file.
// Rules: WEB-7.3
func TestPagesFitAPhoneAndAreAccessible(t *testing.T) {
	short.Skip(t)
	if os.Getenv("AXE") == "" {
		t.Log("without the rules of axe-core: run make axe")
	}
	r := newRig(t)
	r.village()
	r.reports(1)
	r.team()
	r.week()
	r.unverifiable("web", "ses_2", report(1))
	_, done := r.post("ack", "item", "45", "as", "ann", "subscription", "mail:ann")
	_, question := r.post("dismiss", "workspace", "web", "session", "ses_2", "id", r.prompts[1])
	_, cancel := r.post("cancel", "item", "40", "version", "old")
	r.open().checkAccessibility(done, question, cancel, "/queue?name=jobs&dead=jobs", "/queue?name=jobs&find=%2340", "/item?id=41", "/agent?name=shop.claude", "/agent?name=reviewer&next=1", "/queue?name=github", "/queue?find=lint", "/item?id=40", "/item?id=49", "/outbox", "/history", "/history?name=nobody", "/item?id=x", "/agent?name=nobody")

	r, store := newSQLiteRig(t)
	r.importPeriodicJobs()
	r.open().checkAccessibility("/queue?name=reports", r.serveOnePrompt(store, nil), "/outbox", "/outbox?id=unknown")

	b := newRig(t).open()
	b.screen(380, "light")
	b.showEachDialog(func(name string) {
		for _, scheme := range []string{"dark", "light"} {
			b.screen(380, scheme)
			b.checkScreen("the dialog " + name + ", " + scheme)
		}
	})
}

// checkAccessibility opens some pages at the width of a phone, in both color schemes.
func (b *browser) checkAccessibility(paths ...string) {
	for _, path := range paths {
		grounds := map[string]bool{}
		for _, scheme := range []string{"light", "dark"} {
			b.screen(380, scheme)
			run(b, chromedp.Navigate(b.url+path))
			b.Until("document.readyState === 'complete'")
			b.checkScreen(path + ", " + scheme)
			grounds[run(b, chromedp.Evaluate[string]("getComputedStyle(document.body).backgroundColor"))] = true
		}
		if len(grounds) != 2 {
			b.Errorf("%s has the colours %v", path, grounds)
		}
	}
}

// checkScreen checks what a screen of 380 pixels shows now.
func (b *browser) checkScreen(name string) {
	if wide := run(b, chromedp.Evaluate[int]("document.documentElement.scrollWidth")); wide > 380 {
		b.Errorf("%s is %d pixels wide", name, wide)
	}
	if hidden := run(b, chromedp.Evaluate[string]("[...document.querySelectorAll('.sheet, :modal')].filter(s => s.scrollWidth > s.clientWidth).map(s => s.innerText).join()")); hidden != "" {
		b.Errorf("%s hides a part of %s", name, hidden)
	}
	const controls = "[...document.querySelectorAll('button, summary, .do a, [data-re], a.back, .close, #older')]"
	if low := run(b, chromedp.Evaluate[string](controls+".filter(one => one.checkVisibility() && one.offsetHeight < 44).map(one => one.outerHTML).join()")); low != "" {
		b.Errorf("%s has controls that are too low for a finger: %s", name, low)
	}

	if os.Getenv("AXE") == "" {
		return
	}
	axe, err := os.ReadFile(os.Getenv("AXE"))
	b.must(err)
	b.Script(string(axe))
	found := run(b, chromedp.Evaluate[string](`axe.run().then(r => r.violations.map(v => v.id + ': ' + v.nodes.map(n => n.html + ' ' + n.failureSummary).join('\n')).join('\n'))`, chromedp.EvalAwaitPromise))
	if found != "" {
		b.Errorf("%s:\n%s", name, found)
	}
}

// A page of another port, to which the browser sends the cookie too, cannot show this one in
// a frame.
// Rules: SEC-4.2
func TestPageCannotBeFramed(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	b := r.open()
	b.Until("!document.getElementById('live').hidden")
	r.asked.Store(&[]string{})
	other := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprintf(w, `<!doctype html><iframe src="%s/item?id=1" onload="document.title = 'over'"></iframe>`, r.url)
	}))
	defer other.Close()
	run(b, chromedp.Navigate(other.URL))
	b.Until("document.title === 'over'")
	asked := strings.Join(*r.asked.Load(), " ")
	if !strings.Contains(asked, "/item") || strings.Contains(asked, "/style.css") {
		t.Errorf("the frame has asked for %s", asked)
	}
}
