package web

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/lib/loopback"
	"github.com/tundish-go/tundish/cmd/internal/netprogram"
	"github.com/tundish-go/tundish/domain"
)

// Other sites, other users and used codes get nothing, and change nothing.
// Rules: SEC-2.1, SEC-3.1, SEC-4.1
func TestStrangersGetAndChangeNothing(t *testing.T) {
	r := newRig(t)
	r.send("planner", "ann", "a secret")
	header := func(name, value string) func(*http.Request) {
		return func(q *http.Request) { q.Header.Set(name, value) }
	}
	for name, c := range map[string]struct {
		method, path string
		change       func(*http.Request)
		status       int
	}{
		"signed in":              {"GET", "/", func(*http.Request) {}, 200},
		"a tunnel":               {"GET", "/style.css", func(q *http.Request) { q.Host = "localhost:9000" }, 200},
		"foreign host":           {"GET", "/", func(q *http.Request) { q.Host = "evil.example" }, 421},
		"rebound host":           {"POST", "/do/send", func(q *http.Request) { q.Host = "127.0.0.1.evil.example" }, 421},
		"no cookie":              {"GET", "/", header("Cookie", ""), 403},
		"wrong cookie":           {"GET", "/events", header("Cookie", strings.Replace(r.page.guard.newCookie(r.url[7:]).String(), "=18", "=19", 1)), 403},
		"cookie of another port": {"GET", "/", func(q *http.Request) { q.Host = "127.0.0.1:1" }, 403},
		"unknown code":           {"GET", "/?code=ABC", header("Cookie", ""), 403},
		"foreign form":           {"POST", "/do/send", header("Origin", "https://evil.example"), 403},
		"form of another port":   {"POST", "/do/send", header("Origin", "http://127.0.0.1:1"), 403},
		"foreign fetch":          {"POST", "/do/send", header("Sec-Fetch-Site", "cross-site"), 403},
		"own form":               {"POST", "/do/send", header("Origin", r.url), 303},
	} {
		t.Run(name, func(t *testing.T) {
			body := url.Values{"to": {"fixer"}, "text": {name}}.Encode()
			status, text, _ := r.ask(c.method, c.path, body, c.change)
			if status != c.status || strings.Contains(text, "a secret") != (name == "signed in") {
				t.Errorf("%d\n%s", status, text)
			}
		})
	}
	if text := r.get("/agent?name=fixer"); strings.Count(text, `class="message"`) != 1 || !strings.Contains(text, "own form") {
		t.Error(text)
	}
}

// A code lets one browser in, for 30 days.
// Rules: SEC-3.1, SEC-3.2
func TestCodeLetsOneBrowserInFor30Days(t *testing.T) {
	r := newRig(t)
	way := r.page.guard.newSignInPath()
	none := func(q *http.Request) { q.Header.Del("Cookie") }
	status, _, header := r.ask("GET", way, "", none)
	cookie, err := http.ParseSetCookie(header.Get("Set-Cookie"))
	r.must(err)
	if status != http.StatusSeeOther || header.Get("Location") != "/" || !cookie.HttpOnly || cookie.SameSite != http.SameSiteStrictMode || cookie.Name != "tundish-"+r.url[len("http://127.0.0.1:"):] {
		t.Errorf("%d %v", status, header)
	}
	if status, text, _ := r.ask("GET", way, "", none); status != http.StatusForbidden || !strings.Contains(text, "has been used") {
		t.Errorf("%d\n%s", status, text)
	}
	with := func(q *http.Request) { q.Header.Set("Cookie", cookie.Name+"="+cookie.Value) }
	for days, want := range map[int64]int{29: 200, 30: 403} {
		r.clock.at.Store(noon + days*24*3600)
		if status, _, _ := r.ask("GET", "/", "", with); status != want {
			t.Errorf("after %d days: %d", days, status)
		}
	}
}

// Rules: SEC-3.3, SEC-4.2
func TestEveryResponseHasTheSecurityHeaders(t *testing.T) {
	r := newRig(t)
	for _, path := range []string{"/", "/style.css", "/nowhere", "/payload?id=1"} {
		_, _, header := r.ask("GET", path, "")
		for name, want := range map[string]string{
			"Cache-Control": "no-store", "Referrer-Policy": "same-origin", "X-Content-Type-Options": "nosniff",
			"Content-Security-Policy": "default-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'",
		} {
			if got := header.Get(name); got != want {
				t.Errorf("%s: %s is %q", path, name, got)
			}
		}
	}
}

// The key survives a restart, and only its owner can read it.
// Rules: SEC-3.2
func TestKeyIsPrivateAndSurvivesARestart(t *testing.T) {
	path := filepath.Join(t.TempDir(), "state", "web.key")
	first, err := loadOrCreateSecret(path)
	if err != nil {
		t.Fatal(err)
	}
	if again, err := loadOrCreateSecret(path); err != nil || !bytes.Equal(first, again) {
		t.Error(again, err)
	}
	if err := os.Chmod(path, 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := loadOrCreateSecret(path); domain.CodeOf(err) != domain.IO {
		t.Error(err)
	}
}

// Where the page is served already, a second command gets a new address from it, or learns
// what the other page shows.
// Rules: WEB-1.2
func TestSecondCommandGetsAnAddressOfTheRunningPage(t *testing.T) {
	private := t.TempDir()
	addresses := make(chan string, 9)
	ready := func(d *netprogram.WebDeps) {
		d.Private, d.Listen, d.Ready = private, "127.0.0.1:0", func(address string) { addresses <- address }
	}
	r := newRig(t, ready)
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- Serve(ctx, r.page.WebDeps) }()
	first, err := url.Parse(<-addresses)
	r.must(err)
	second := r.page.WebDeps
	second.Listen = first.Host
	var notes []string
	second.Note = func(format string, args ...any) { notes = append(notes, fmt.Sprintf(format, args...)) }
	r.must(Serve(t.Context(), second))
	<-addresses
	second.Version = "1.3.0"
	r.must(Serve(t.Context(), second))
	if len(notes) != 1 || !strings.Contains(notes[0], "another version of tundish, and this is 1.3.0; restart") {
		t.Errorf("after an upgrade: %q", notes)
	}
	other := <-addresses
	if other == first.String() || !strings.HasPrefix(other, "http://"+first.Host+"/?code=") {
		t.Error(other)
	}
	answer, err := r.client.Get(other)
	r.must(err)
	_ = answer.Body.Close()
	if answer.StatusCode != http.StatusSeeOther {
		t.Error(answer.Status)
	}
	other1, other2 := second, second
	other1.Database, other2.ReadOnly = "/home/ann/other.db", true
	for _, other := range []netprogram.WebDeps{other1, other2} {
		if err := Serve(t.Context(), other); err == nil || !strings.Contains(err.Error(), "another page, that of ann for /home/ann/mail.db") {
			t.Error(err)
		}
	}
	stop()
	r.must(<-ended)
	silent, err := loopback.Listen(t.Context(), "127.0.0.1:0") // another program, which does not answer as the page does
	r.must(err)
	go func() { _ = http.Serve(silent, http.NotFoundHandler()) }()
	defer func() { _ = silent.Close() }()
	second.Listen = silent.Addr().String()
	if err := Serve(t.Context(), second); domain.CodeOf(err) != domain.IO || !strings.Contains(err.Error(), "cannot listen") {
		t.Error(err)
	}
}

// Rules: SES-2.11
func TestSecretIsNotReadThroughALink(t *testing.T) {
	other, link := filepath.Join(t.TempDir(), "other"), filepath.Join(t.TempDir(), "metrics.token")
	if err := errors.Join(os.WriteFile(other, []byte(strings.Repeat("s", 60)), 0o600), os.Symlink(other, link)); err != nil {
		t.Fatal(err)
	}
	if secret, err := loadOrCreateSecret(link); err == nil || !strings.Contains(err.Error(), "is a link") {
		t.Errorf("the secret is %q (%v)", secret, err)
	}
}
