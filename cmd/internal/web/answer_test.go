package web

import (
	"context"
	"fmt"
	"testing"

	permissions "github.com/chromedp/cdproto/browser"
	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/tundish-go/tundish/internal/test/short"
)

// drafts waits until the fields with a text are these, as "item=text".
func (b *browser) drafts(want string) {
	b.Helper()
	b.Until(fmt.Sprintf(`[...document.querySelectorAll('textarea')].filter(f => f.value && f.checkVisibility()).
		map(f => new FormData(f.form).get('item') + '=' + f.value).join() === %q`, want))
}

// point moves the pointer to an element.
func (b *browser) point(selector string) (x, y float64) {
	b.Helper()
	at := b.middleOf(selector)
	run(b, chromedp.MouseEvent("mouseMoved", at[0], at[1]))
	b.Until(fmt.Sprintf("document.querySelector(%q).matches(':hover')", selector))
	return at[0], at[1]
}

// Rules: WEB-11.1, WEB-9.2
func TestDraftsStayWithTheirMessages(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	r.send("release", "ann", "May I tag it?")
	b := r.open()
	b.screen(1280, "light")
	run(b, chromedp.Click("#letter-1 summary"))
	run(b, chromedp.SendKeys("#letter-1 textarea", "Yes"))
	run(b, chromedp.Click("#letter-1 .who"))
	b.See("h1", "release")
	b.drafts("1=Yes")

	other, urgent := r.question("fixer", "ann", "May I drop the users?"), r.question("release", "ann", "May I force it?")
	b.See("#thread", "May I force it?")
	b.drafts("1=Yes")
	run(b, chromedp.Reload())
	b.drafts("1=Yes")
	b.See(".write", "Answers #1: May I tag it?")
	b.Script("history.back()")
	b.See("#needs", "May I drop the users?")
	b.drafts("1=Yes")
	run(b, chromedp.Click("#letter-2 .do button"))
	b.ClickOn("Decline the question")
	b.SeeNotice("Done with #2")
	b.drafts("1=Yes")

	b.visit("/agent?name=release")
	b.drafts("1=Yes")
	run(b, chromedp.Click("#letter-3 [data-re]"))
	b.See(".write", "Answers #3")
	b.drafts("")
	run(b, chromedp.SendKeys("#talk textarea", "No"))
	b.Script("window.working = fetch; fetch = (to, options) => working(to, options).then(() => Promise.reject())") // the answer is lost
	run(b, chromedp.Click("#talk .write button"))
	b.SeeNotice("did not answer")
	b.visit("/agent?name=release&re=3")
	b.drafts("3=No")
	run(b, chromedp.Click("#talk .write button"))
	b.SeeNotice("Your answer to #3 was sent to release.")
	b.drafts("1=Yes")
	b.Until("document.querySelectorAll('.mine').length === 1")
	if got := r.answerTo(urgent) + "," + r.answerTo(other); got != "No,"+declinedAnswer {
		t.Errorf("the agents have got %q", got)
	}
}

// Rules: WEB-11.2, WEB-3.6
func TestDoneHitsItsRowWhileMailArrives(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	r.send("docs", "ann", "The guide is merged")
	above := r.send("planner", "ann", "answered elsewhere")
	b := r.open()
	b.screen(1280, "light")
	x, y := b.point("#letter-1 .do button")
	r.reply(above, "yes")
	r.question("fixer", "ann", "May I drop the users?")
	b.See("#needs", "May I drop the users?")
	run(b, chromedp.MouseClickXY(x, y))
	b.SeeNotice("Done with #1 from docs: “The guide is merged”")
	b.Until(fmt.Sprintf("document.title.startsWith('(1)') && document.elementFromPoint(%f, %f).matches('#letter-1.gone')", x, y))
	run(b, chromedp.MouseClickXY(b.point(".notice button")))
	b.Until("[...document.querySelectorAll('.letter')].map(l => l.id).join() === 'letter-4,letter-1' && document.title.startsWith('(2)')")
	b.See("#letter-1", "The guide is merged")
}

// Rules: WEB-9.1, WEB-9.3
func TestChatFollowsNewMessagesOnlyAtItsEnd(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	for i := range 25 {
		r.send("fixer", "ann", report(i))
	}
	b := r.open()
	b.screen(1280, "light")
	b.visit("/agent?name=fixer")
	b.Script("window.box = selector => document.querySelector(selector).getBoundingClientRect()")
	const atEnd = "Math.abs(box('.write').top - box('article:last-of-type').bottom) < 40 && box('.write').bottom <= innerHeight"
	b.Until(atEnd + " && box('#letter-25').height < 300")
	r.send("fixer", "ann", "one more")
	b.See("#thread", "one more")
	b.Until(atEnd)

	b.Script("document.getElementById('older').scrollIntoView({block: 'nearest'}); window.was = box('#letter-6').top")
	const still = "Math.abs(box('#letter-6').top - was) < 2 && document.querySelectorAll('article').length === "
	run(b, chromedp.MouseClickXY(b.point("#older")))
	b.Until(still + "26")
	run(b, chromedp.MouseClickXY(b.point("#letter-6 summary")))
	r.send("fixer", "ann", "and another")
	b.Until(still + "27 && box('#letter-6').height > 900 && !document.getElementById('older')")
	run(b, chromedp.Click("#letter-2 .do button"))
	b.Until("document.title.startsWith('(26)') && !document.querySelector('#letter-2 .unread')")
}

// Ten tabs share one stream. It calls the person from a hidden tab, once, and another tab takes
// it over.
// Rules: WEB-12.1, WEB-12.2, WEB-5.4
func TestTabsShareOneStreamAndNotifyOnce(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	r.send("docs", "ann", "old news")
	b := r.open()
	run(b, chromedp.Func(func(ctx context.Context, tab *chromedp.Target) error {
		_, err := cdp.Call(ctx, tab, permissions.SetPermission, permissions.SetPermissionParams{
			Permission: &permissions.PermissionDescriptor{Name: "notifications"}, Setting: permissions.PermissionSettingGranted,
		})
		if err == nil {
			_, err = cdp.Call(ctx, tab, emulation.SetFocusEmulationEnabled, emulation.SetFocusEmulationEnabledParams{})
		}
		return err
	}))
	b.Until("Object.keys(localStorage).some(key => key.endsWith('told'))")
	run(b, chromedp.Click("#notify"))
	b.Until("document.getElementById('notify').ariaPressed === 'true'")
	b.Script("window.tabs = [window, ...Array.from({length: 9}, () => open('/'))]; open('about:blank'); 0")
	b.Until("tabs.every(tab => !tab.document.getElementById('live').hidden && tab.document.hidden)")
	b.Script(`window.notes = []; for (const tab of tabs) tab.Notification = class extends tab.Notification {
		constructor(...all) { super(...all); notes.push(this.title + ': ' + this.body) } }; 0`)
	r.question("fixer", "ann", "May I merge?")
	b.Until("tabs.every(tab => tab.document.title.startsWith('(2) ')) && notes.join() === 'fixer waits for your answer: May I merge?'")
	b.Script("dispatchEvent(new Event('pagehide'))")
	r.send("docs", "ann", "news")
	b.Until("tabs.every(tab => tab.document.title.startsWith('(3) ')) && notes.slice(1).join() === 'docs wrote: news'")
	r.mute()
	b.Until("tabs.every(tab => tab.document.title.startsWith('(4) ')) && notes.length === 3 && notes[2].startsWith('An agent needs you: main of me/app')")
}
