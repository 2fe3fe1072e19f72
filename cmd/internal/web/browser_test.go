package web

import (
	"context"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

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

// update makes the page read itself again, without waiting for the server to notice a change.
func (b *browser) update() {
	b.Helper()
	b.Script("document.dispatchEvent(new Event('visibilitychange'))")
}
