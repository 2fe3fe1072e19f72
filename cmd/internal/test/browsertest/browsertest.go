// Package browsertest drives a real browser, for the tests of the web page.
package browsertest

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// Tab is a tab of a browser. Its methods fail the test after a time that is enough on a busy machine.
type Tab struct {
	t   *testing.T
	ctx context.Context //nolint:containedctx // chromedp identifies a tab by its context
}

// Open starts a browser on an address. Without one, the test is skipped, except in CI.
func Open(t *testing.T, address string) *Tab {
	t.Helper()
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.ExecPath(findChromium(t)), chromedp.UserDataDir(t.TempDir()),
		chromedp.StartTimeout(time.Minute), chromedp.WSURLReadTimeout(time.Minute),
		chromedp.NoSandbox, chromedp.DisableGPU, chromedp.Flag("disable-quic", true), chromedp.Flag("disable-component-update", true))
	browser, end := chromedp.NewExecAllocator(context.WithoutCancel(t.Context()), options...)
	t.Cleanup(end)
	return openTab(browser, t, address)
}

func findChromium(t *testing.T) string {
	t.Helper()
	for _, name := range []string{"chromium", "chromium-browser", "google-chrome", "google-chrome-stable"} {
		if path, err := exec.LookPath(name); err == nil {
			return path
		}
	}
	if os.Getenv("CI") == "true" {
		t.Fatal("there is no Chromium: install it, such as with apt-get install chromium")
	}
	t.Skip("there is no Chromium on PATH")
	return ""
}

// recordNotices keeps the text of a page's latest notice, which may disappear while a test is stalled.
const recordNotices = `new MutationObserver(() => {
	window.lastNotice = document.querySelector('.notice')?.textContent ?? window.lastNotice
}).observe(document, {childList: true, subtree: true})`

func openTab(parent context.Context, t *testing.T, address string) *Tab {
	t.Helper()
	ctx, cancel := chromedp.NewContext(parent)
	t.Cleanup(cancel)
	watch := chromedp.Func(func(ctx context.Context, target *chromedp.Target) error {
		_, err := cdp.Call(ctx, target, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: recordNotices})
		return err
	})
	if err := chromedp.Do(ctx, watch, chromedp.Navigate(address)); err != nil { // this starts it, for as long as ctx lives
		t.Fatal(err)
	}
	return &Tab{t, ctx}
}

// OpenAnother opens an address in another tab of the same browser.
func (tab *Tab) OpenAnother(address string) *Tab {
	tab.t.Helper()
	return openTab(tab.ctx, tab.t, address)
}

// Run does something in a tab.
func Run[T any](tab *Tab, action chromedp.Action[T]) T {
	tab.t.Helper()
	ctx, cancel := context.WithTimeout(tab.ctx, time.Minute)
	defer cancel()
	result, err := chromedp.Run(ctx, action)
	if err != nil {
		tab.t.Fatal(err)
	}
	return result
}

// Until waits until a JavaScript expression is true, also on the next page.
func (tab *Tab) Until(expression string) {
	tab.t.Helper()
	again := time.NewTicker(20 * time.Millisecond)
	defer again.Stop()
	for begun := time.Now(); ; <-again.C { // the page may change between two questions
		ctx, cancel := context.WithTimeout(tab.ctx, time.Minute)
		found, err := chromedp.Run(ctx, chromedp.Evaluate[bool]("!!("+expression+")"))
		cancel()
		if err == nil && found {
			return
		}
		if time.Since(begun) > time.Minute {
			tab.t.Fatalf("%s is not true: %v\n%s", expression, err, Run(tab, chromedp.Evaluate[string]("document.body.innerText")))
		}
	}
}

// Visit opens a page, and waits for its scripts.
func (tab *Tab) Visit(address string) {
	tab.t.Helper()
	Run(tab, chromedp.Navigate(address))
	tab.Until("!document.getElementById('live').hidden")
}

// See waits until an element shows a text.
func (tab *Tab) See(selector, text string) {
	tab.t.Helper()
	tab.Until(fmt.Sprintf("document.querySelector(%q).innerText.includes(%q)", selector, text))
}

// SeeNotice waits until the page's latest notice has a text.
func (tab *Tab) SeeNotice(text string) {
	tab.t.Helper()
	tab.Until(fmt.Sprintf("window.lastNotice?.includes(%q)", text))
}

// Script runs JavaScript in the page.
func (tab *Tab) Script(code string) {
	tab.t.Helper()
	Run(tab, chromedp.Evaluate[chromedp.Void](code))
}

// Shortcut presses a key as a keyboard does: the page can keep its letter from being typed.
// chromedp.KeyEvent types the letter in any case.
func (tab *Tab) Shortcut(key string) {
	tab.t.Helper()
	tab.press(input.DispatchKeyEventParams{Type: kb.KeyDown, Key: key, Text: key})
}

// Press presses and releases keys as a keyboard does. Each is a character, or Tab, Enter or Escape.
func (tab *Tab) Press(keys ...string) {
	tab.t.Helper()
	for _, key := range keys {
		event := input.DispatchKeyEventParams{Type: kb.KeyDown, Key: key, Text: key}
		switch key {
		case "Tab":
			event.Text, event.WindowsVirtualKeyCode = "", 9
		case "Enter":
			event.Text, event.WindowsVirtualKeyCode = "\r", 13
		case "Escape":
			event.Text, event.WindowsVirtualKeyCode = "", 27
		}
		tab.press(event)
		event.Type, event.Text = kb.KeyUp, "" // a space presses a button only when it is released
		tab.press(event)
	}
}

// SendField presses Ctrl+Enter.
func (tab *Tab) SendField() {
	tab.t.Helper()
	const control = 2
	tab.press(input.DispatchKeyEventParams{Type: kb.KeyDown, Key: "Enter", Modifiers: control})
}

// HoldEnter holds Enter down until the keyboard has repeated it twice.
func (tab *Tab) HoldEnter() {
	tab.t.Helper()
	for i := range 3 {
		tab.press(input.DispatchKeyEventParams{Type: kb.KeyDown, Key: "Enter", Text: "\r", AutoRepeat: new(i > 0)})
	}
}

func (tab *Tab) press(key input.DispatchKeyEventParams) {
	tab.t.Helper()
	Run(tab, chromedp.Func(func(ctx context.Context, target *chromedp.Target) error {
		_, err := cdp.Call(ctx, target, input.DispatchKeyEvent, key)
		return err
	}))
}

// Write types a text, once a field has the focus.
func (tab *Tab) Write(text string) {
	tab.t.Helper()
	tab.Until("document.activeElement.matches('textarea')")
	Run(tab, chromedp.KeyEvent(text))
}

// SelectRow waits for a row that has a text, and presses j until the first such row is selected. It does not wait for
// a row of the history, because that can show a message one update before its row appears.
func (tab *Tab) SelectRow(text string) {
	tab.t.Helper()
	tab.Until(fmt.Sprintf("[...document.querySelectorAll('[data-row]:not(#history *)')].some(row => row.checkVisibility() && row.innerText.includes(%q))", text))
	tab.Script("document.getElementById('find').focus(); document.activeElement.blur()") // so that j begins at the top
	for range 50 {
		tab.Shortcut("j")
		if Run(tab, chromedp.Evaluate[bool](fmt.Sprintf("!!document.activeElement.closest('[data-row]')?.innerText.includes(%q)", text))) {
			return
		}
	}
	tab.t.Fatalf("j does not reach a row with %q", text)
}

// ClickOn clicks the first button or link with a label, once there is one. While a dialog is open, it looks only there.
func (tab *Tab) ClickOn(label string) {
	tab.t.Helper()
	find := fmt.Sprintf("[...(document.querySelector(':modal') ?? document).querySelectorAll('button, a')].find(one => one.checkVisibility() && one.innerText === %q)", label)
	tab.Until("document.readyState === 'complete' && " + find)
	tab.Script(find + ".click()")
}
