package web

import (
	"context"
	"fmt"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	browserpage "github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/tundish-go/tundish/cmd/internal/test/browsertest"
)

// browser is a tab of a real browser, which has signed in with a code.
type browser struct {
	*rig
	*browsertest.Tab
}

// open starts a browser. Without one, the test is skipped, except in CI.
func (r *rig) open() *browser {
	r.Helper()
	return &browser{r, browsertest.Open(r.T, r.url+r.page.guard.newSignInPath())}
}

// tab opens a page in another tab of the same browser.
func (b *browser) tab(path string) *browser {
	b.Helper()
	other := &browser{b.rig, b.OpenAnother("about:blank")}
	other.visit(path)
	return other
}

// run does something in the browser.
func run[T any](b *browser, action chromedp.Action[T]) T {
	b.Helper()
	return browsertest.Run(b.Tab, action)
}

// screen gives the tab a size and a colour scheme.
func (b *browser) screen(width int64, scheme string) {
	b.Helper()
	run(b, chromedp.EmulateViewport(width, 900))
	run(b, chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
			Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: scheme}},
		})
		return err
	}))
}

// visit opens a page, and waits for its scripts.
func (b *browser) visit(path string) {
	b.Helper()
	b.Visit(b.url + path)
}

// beforeEachPage runs a script in each page that the tab opens from now on, before the page's own.
func (b *browser) beforeEachPage(script string) {
	b.Helper()
	run(b, chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, browserpage.AddScriptToEvaluateOnNewDocument, browserpage.AddScriptToEvaluateOnNewDocumentParams{Source: script})
		return err
	}))
}

// stoppedClock keeps timers of a second or more from running until the test calls passTime(milliseconds).
const stoppedClock = `{
	const start = setTimeout, clear = clearTimeout, timers = new Map()
	let now = 0, lastID = 0
	window.setTimeout = (run, delay, ...values) => {
		if (!(delay >= 1000)) return start(run, delay, ...values)
		timers.set(--lastID, { at: now + delay, run: () => run(...values) })
		return lastID
	}
	window.clearTimeout = id => timers.delete(id) || clear(id)
	window.passTime = milliseconds => {
		now += milliseconds
		for (const [id, { at, run }] of [...timers]) if (at <= now && timers.delete(id)) run()
	}
}`

// watchRequests records the forms that the page submits, and counts the requests whose pages it has yet to show.
const watchRequests = `{
	window.posts = []; window.begun = 0; window.shown = 0
	const send = fetch
	window.fetch = async (to, options) => {
		const number = ++begun, answer = await send(to, options), text = await answer.text()
		answer.text = async () => {
			setTimeout(() => {
				shown = number
				if (options.body) posts.push(to.split('/').pop() + '?' + options.body)
			})
			return text
		}
		return answer
	}
}`

// openSteered starts a browser on a page for which the test decides when time passes, and when changes arrive.
func (r *rig) openSteered(path string) *browser {
	r.Helper()
	b := r.open()
	b.screen(1280, "light")
	b.beforeEachPage(stoppedClock + watchRequests)
	b.visit(path)
	b.holdUpdates()
	return b
}

// holdUpdates pauses the live updates of a page that has just been opened in a steered browser.
func (b *browser) holdUpdates() {
	b.Helper()
	b.Until("document.readyState === 'complete' && !document.getElementById('live').hidden")
	b.Script("document.getElementById('live').click()")
	b.Until("shown === begun")
}

// showChanges lets one update through to a steered browser.
func (b *browser) showChanges() {
	b.Helper()
	b.Script("{ window.begunBefore = begun; const live = document.getElementById('live'); live.click(); live.click() }")
	b.Until("shown > begunBefore && shown === begun")
}

func (b *browser) passTime(duration time.Duration) {
	b.Helper()
	b.Script(fmt.Sprintf("passTime(%d)", duration.Milliseconds()))
}

// openSelected presses Enter in a steered browser, and waits for the next page.
func (b *browser) openSelected() {
	b.Helper()
	b.Script("window.isLeft = true")
	run(b, chromedp.KeyEvent(kb.Enter))
	b.Until("!window.isLeft")
	b.holdUpdates()
}

// update makes the page read itself again, without waiting for the server to notice a change.
func (b *browser) update() {
	b.Helper()
	b.Script("document.dispatchEvent(new Event('visibilitychange'))")
}
