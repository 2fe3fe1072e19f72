package session

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/cmd/internal/session/reconcile"
	"github.com/tundish-go/tundish/domain/inbox"
)

// limit writes a transcript of Claude Code whose last turn has met a usage limit.
func (w *window) limit(reset time.Time) { w.failTurn("rate_limit", reset.Unix()) }

// failTurn logs the error that has just ended a turn.
func (w *window) failTurn(code string, reset int64) {
	w.appendTo(w.hook.Input.Transcript, fmt.Sprintf(`{"type":"assistant","timestamp":%q,"error":%q,"quotaLimits":{"resetsAt":%d}}`,
		time.Now().Format(time.RFC3339Nano), code, reset))
}

// transcribed begins a session with a transcript. The inbox has the time of the machine.
func (d desk) transcribed(host string) *window {
	d.clock.followMachine()
	w := d.start(host, d.clone("app", "me/app", "main"))
	w.hook.Input.Transcript = filepath.Join(d.Home, "transcript.jsonl")
	w.fire("SessionStart")
	return w
}

// reasons lists why the mail of all subscribers waits.
func (d desk) reasons() string {
	d.Helper()
	all, err := d.inbox.FilteredOverview(d.Context())
	d.must(err)
	var reasons []string
	for _, held := range d.BlockedSessions(d.Context(), all, d.clock.Now()) {
		reasons = append(reasons, held.Name+": "+string(held.Reason))
	}
	return strings.Join(reasons, ", ")
}

// Rules: WAKE-10.1, SES-8.10
func TestMailWaitsOutAUsageLimit(t *testing.T) {
	d := newDesk(t)
	w := d.transcribed("claude-code")
	w.prompt()
	reset := d.clock.Now().Add(3 * time.Hour).Truncate(time.Second)
	w.limit(reset)
	d.send("app.claude", "letter")
	d.isEmpty(w.woken())
	if a, err := d.Agent("app.claude", d.clock.Now()); err != nil || !a.Sessions[0].LimitedUntil.Equal(reset) {
		t.Errorf("it is listed as %+v, %v", a, err)
	}
	d.clock.sleep(3 * time.Hour)
	d.has(w.woken(), "letter")

	w.fire("Stop")
	w.write(w.hook.Input.Transcript, "\x00 no transcript")
	d.send("app.claude", "another")
	d.has(w.woken(), "another")
}

// Rules: WAKE-10.2
func TestAWakeUpThatMetTheLimitIsRepeatedAfterAResume(t *testing.T) {
	d := newDesk(t)
	w := d.transcribed("claude-code")
	d.send("app.claude", "answered")
	d.has(w.woken(), "answered")
	w.fire("Stop")
	d.send("app.claude", "letter")
	d.has(w.woken(), "letter")
	w.limit(d.clock.Now().Add(time.Hour))
	d.isEmpty(w.woken())
	w.kill()
	closed := w
	w = closed.resume(closed.hook.Input.Folder)
	w.hook.Input.Transcript = closed.hook.Input.Transcript
	w.fire("SessionStart")
	d.clock.sleep(time.Hour)
	d.has(w.woken(), goOnWords+" (item 2)")
	w.fire("Stop")
	d.clock.sleep(2 * time.Hour)
	d.isEmpty(w.woken())
}

// Rules: WAKE-10.2
func TestANoticeResumesTheTurnThatMetTheLimit(t *testing.T) {
	d, notices := newDesk(t), 0
	w := d.transcribed("claude-code")
	w.hook.Host.Sessions.Notify = func(context.Context, searchpath.Lookup, string, string) error { notices++; return nil }
	d.send("app.claude", "letter")
	w.hook.Input.Notice = true
	d.has(w.woken()+w.fire("UserPromptSubmit"), "letter")
	w.limit(d.clock.Now().Add(time.Hour))
	d.clock.sleep(2 * time.Hour)
	d.has(w.woken()+w.woken()+w.fire("UserPromptSubmit"), goOnWords)
	if d.isEmpty(w.woken() + w.fire("UserPromptSubmit")); notices != 2 {
		t.Errorf("there were %d notices", notices)
	}
}

// Whatever that function answers, the waiter obeys it and status tells it.
// Rules: WAKE-9.1
func TestTheWaiterAndStatusAskOneFunction(t *testing.T) {
	d := newDesk(t)
	w := d.claude(d.clone("app", "me/app", "main"), "app.claude ")
	d.send("app.claude", "letter")
	d.blockerFor = func(rules.Facts, inbox.Subscription) rules.WakeBlocker { return rules.WakeBlocker{Reason: "full moon"} }
	d.isEmpty(w.woken())
	d.is(d.reasons(), "app.claude: full moon")

	w.fire("UserPromptSubmit")
	w.status(`{"status":"busy"}`)
	d.send("app.claude", "another")
	d.blockerFor = func(rules.Facts, inbox.Subscription) rules.WakeBlocker { return rules.WakeBlocker{} }
	d.is(d.reasons(), "")
	d.has(w.woken(), "another")
}

// Rules: WAKE-9.1
func TestHoldsNameWhatIsTrueOfASession(t *testing.T) {
	d := newDesk(t)
	folder := d.clone("app", "me/app", "main")
	w := d.claude(folder, "app.claude ")
	d.is(d.reasons(), "")
	d.send("app.claude", "letter")
	d.is(d.reasons(), "app.claude: no waiter")
	w.prompt()
	s := d.Records.Sessions()[0]
	d.LockAsWaiter(s.Name, reconcile.LockFileID(s), true)(false)
	d.is(d.reasons(), "app.claude: waiter killed")
	w.status(`{"status":"busy"}`)
	d.send("app.claude", "letter")
	d.is(d.reasons(), "app.claude: busy")
	w.kill()
	d.is(d.reasons(), "app.claude: closed")

	first, second := d.claude(folder, "app.claude "), d.claude(folder, "app.claude-2 ")
	first.fire("Stop")
	second.fire("Stop")
	d.fail("main")
	d.is(d.reasons(), "app.claude-2: no waiter, app.claude: another session leads")

	t.Setenv("GIT_CONFIG_COUNT", "none")
	d.claude(d.clone("blog", "me/blog", "main"), "blog.claude ")
	d.has(d.reasons(), "blog.claude: git failed")
}
