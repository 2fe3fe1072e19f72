package web

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/internal/test/short"
)

// Every action works in a browser that runs no script, and going back repeats none.
// Rules: WEB-3.1, WEB-3.2, WEB-3.3, WEB-3.7, WEB-3.13
func TestEveryActionWorksWithoutScript(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	r.village()
	b := r.open()
	run(b, chromedp.Func(func(ctx context.Context, tab *chromedp.Target) error {
		_, err := cdp.Call(ctx, tab, emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{Value: true})
		return err
	}))
	see := func(text string) { t.Helper(); b.Until(fmt.Sprintf("document.body.innerText.includes(%q)", text)) }
	visit := func(path string) { t.Helper(); run(b, chromedp.Navigate(r.url+path)) }
	click := func(selector string) { // until its styles have loaded, a page moves under the pointer
		t.Helper()
		b.Until(fmt.Sprintf("document.readyState === 'complete' && document.querySelector(%q)", selector))
		run(b, chromedp.Click(selector))
	}
	press := func(action, says string) {
		t.Helper()
		click(`form[action="/do/` + action + `"] button`)
		see(says)
	}

	visit("/")
	click(".letter summary")
	run(b, chromedp.SendKeys(".letter textarea", "Fix them."))
	press("reply", "was sent to fixer.")
	press("ack", "Done with #45 from planner")
	press("undo", "Open again: #45")
	press("ack", "Done with #45")
	press("unpark", "waits for a worker again.")
	if text := run(b, chromedp.Evaluate[string]("document.getElementById('needs').innerText")); strings.Contains(text, "wrote") || strings.Contains(text, "Dead letter") {
		t.Error(text)
	}
	visit("/agent?name=fixer")
	run(b, chromedp.SendKeys("#talk textarea", "And the docs?"))
	click("#talk .write button")
	see("Your message was sent to fixer.")
	run(b, chromedp.Evaluate[chromedp.Void]("history.back()"))
	b.Until("!location.search.includes('done')")
	visit("/agent?name=fixer")
	if n := run(b, chromedp.Evaluate[int]("document.getElementById('thread').innerText.split('And the docs?').length - 1")); n != 1 {
		t.Errorf("the message is there %d times", n)
	}
	press("nack", "is running it now")
	press("nack", "was given back.")
	visit("/outbox")
	press("dismiss", "deleted for good")
	click(".row a")
	see("run the tests again")
	press("retry", "Nobody knows whether this prompt arrived")
	press("retry", "waits to be sent again.")
	press("park", "The workspace web is paused")
	press("resume", "not paused any more")
	status, err := r.prompt.Status(t.Context())
	r.must(err)
	if status.Entries[outbox.StatusPending] != 1 {
		t.Errorf("%+v", status)
	}

	asked := r.question("docs", "ann", "May I publish?")
	visit("/")
	press("ack", "This cannot be undone.")
	run(b, chromedp.Reload())
	click("a.back")
	see("has waited")
	r.wantMail("docs", "")
	press("ack", "This cannot be undone.")
	press("ack", "goes on with no answer")
	if got := r.answerTo(asked); got != declinedAnswer {
		t.Errorf("the agent has got %q", got)
	}
}
