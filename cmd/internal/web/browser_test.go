package web

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// browser is a real browser with one tab, which has signed in with a code.
type browser struct {
	*rig
	ctx context.Context
}

// open starts a browser. Without one, the test is skipped, except in CI.
func (r *rig) open() *browser {
	r.Helper()
	path := ""
	for _, name := range []string{"chromium", "chromium-browser", "google-chrome", "google-chrome-stable"} {
		if found, err := exec.LookPath(name); err == nil && path == "" {
			path = found
		}
	}
	if path == "" {
		if os.Getenv("CI") == "true" {
			r.Fatal("there is no Chromium: install it, such as with apt-get install chromium")
		}
		r.Skip("there is no Chromium on PATH")
	}
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.ExecPath(path), chromedp.UserDataDir(r.TempDir()),
		chromedp.StartTimeout(time.Minute), chromedp.WSURLReadTimeout(time.Minute),
		chromedp.NoSandbox, chromedp.DisableGPU, chromedp.Flag("disable-quic", true), chromedp.Flag("disable-component-update", true))
	all, end := chromedp.NewExecAllocator(context.WithoutCancel(r.Context()), options...)
	r.Cleanup(end)
	ctx, cancel := chromedp.NewContext(all)
	r.Cleanup(cancel)
	b := &browser{rig: r, ctx: ctx}
	r.must(chromedp.Do(ctx, chromedp.Navigate(r.url+r.page.guard.newSignInPath()))) // this starts it, for as long as ctx lives
	return b
}

// run does something in the browser, within a time that is enough on a busy machine.
func run[T any](b *browser, action chromedp.Action[T]) T {
	b.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, time.Minute)
	defer cancel()
	result, err := chromedp.Run(ctx, action)
	b.must(err)
	return result
}

// until waits until a JavaScript expression is true, also on the next page.
func (b *browser) until(expression string) {
	b.Helper()
	again := time.NewTicker(20 * time.Millisecond)
	defer again.Stop()
	for begun := time.Now(); ; <-again.C { // the page may change between two questions
		ctx, cancel := context.WithTimeout(b.ctx, time.Minute)
		found, err := chromedp.Run(ctx, chromedp.Evaluate[bool]("!!("+expression+")"))
		cancel()
		if err == nil && found {
			return
		}
		if time.Since(begun) > time.Minute {
			b.Fatalf("%s is not true: %v\n%s", expression, err, run(b, chromedp.Evaluate[string]("document.body.innerText")))
		}
	}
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
	run(b, chromedp.Navigate(b.url+path))
	b.until("!document.getElementById('live').hidden")
}

// see waits until an element shows a text.
func (b *browser) see(selector, text string) {
	b.Helper()
	b.until(fmt.Sprintf("document.querySelector(%q).innerText.includes(%q)", selector, text))
}

// shortcut presses a key as a keyboard does: the page can keep its letter from being typed.
// chromedp.KeyEvent types the letter in any case.
func (b *browser) shortcut(key string) {
	b.Helper()
	run(b, chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, input.DispatchKeyEvent, input.DispatchKeyEventParams{Type: kb.KeyDown, Key: key, Text: key})
		return err
	}))
}

func (b *browser) script(code string) {
	b.Helper()
	run(b, chromedp.Evaluate[chromedp.Void](code))
}
