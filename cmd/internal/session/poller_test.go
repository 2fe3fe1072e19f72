package session

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/recipes"
	"github.com/tundish-go/tundish/cmd/internal/session/polling"
	"github.com/tundish-go/tundish/domain/inbox"
)

// watching begins a session that gets the news of tundish watch.
func (d desk) watching(folder, branch, role string) *window {
	w := d.start("claude-code", d.clone(folder, "me/app", branch))
	w.hook.Recipes, w.env["TUNDISH_AS"] = []string{recipes.Watch}, role
	w.fire("SessionStart")
	return w
}

func (d desk) news(branch, text string, wake bool) {
	d.Helper()
	payload := fmt.Appendf(nil, `{"repo":"me/app","branch":%q,"text":%q,"wake":%t}`, branch, text, wake)
	_, err := d.inbox.Publish(d.Context(), app.Message{Queue: inbox.WatchQueue, Payload: payload})
	d.must(err)
}

// Rules: WAKE-8.1
func TestQuietNewsComesWithTheNextDelivery(t *testing.T) {
	d := newDesk(t)
	w := d.watching("app", "fix", "")
	d.news("fix", "GREEN", false)
	d.isEmpty(w.woken())
	d.isEmpty(w.fire("Stop"))
	d.news("fix", "RED", true)
	mail := w.woken()
	d.has(mail, "GREEN")
	d.has(mail, "RED")

	d.news("fix", "MERGED", false)
	d.has(w.fire("UserPromptSubmit"), "MERGED")
	d.news("fix", "REVIEW", true)
	d.has(w.fire("Stop"), "REVIEW")
}

// Rules: WAKE-8.1
func TestQuietNewsHidesNoOther(t *testing.T) {
	d := newDesk(t)
	w := d.watching("app", "fix", "")
	for i := range 200 {
		d.news("fix", fmt.Sprintf("COMMENT %0100d", i), false)
	}
	d.news("fix", "RED", true)
	all := w.woken()
	for more := all; more != ""; all += more {
		more = w.fire("Stop")
	}
	d.has(all, "RED")
}

// Rules: SES-9.5
func TestSessionsOfOneRoleKeepTheirBranches(t *testing.T) {
	d := newDesk(t)
	a, b := d.watching("a", "fix", "fixer"), d.watching("b", "feat", "fixer")
	d.news("fix", "FIRST", true)
	d.isEmpty(b.woken())
	d.isEmpty(b.fire("Stop"))
	d.has(a.woken(), "FIRST")

	d.news("fix", "SECOND", true)
	a.kill()
	d.Sweep(t.Context(), d.inbox)
	d.news("feat", "THIRD", true)
	d.has(b.fire("Stop"), "THIRD")
	d.has(d.watching("c", "fix", "fixer").woken(), "SECOND")
}

// Rules: SES-9.5
func TestThePollerEndsWithTheLastSession(t *testing.T) {
	d := newDesk(t)
	a, b := d.watching("a", "fix", ""), d.watching("b", "fix", "fixer")
	d.claude(d.clone("c", "me/app", "other"), "c.claude")
	want := []Upstream{{Server: "example.com", Repo: "me/app", Branch: "fix"}}
	synctest.Test(t, func(t *testing.T) {
		began, open := time.Now(), []*window{a, b}
		d.must(d.Poll(t.Context(), polling.Job{Inbox: d.inbox, IsInboxDeleted: func(context.Context) bool { return false }, Run: func(ctx context.Context) error {
			d.PushFinder(d.inbox)(ctx, nil) // nothing was pushed, so no server is asked
			for _, w := range open {
				if diff := cmp.Diff(want, d.BranchesToPoll()); diff != "" {
					t.Error(diff)
				}
				w.kill()
			}
			open = nil
			<-ctx.Done()
			return ctx.Err()
		}}))
		if ran := time.Since(began); ran > 5*time.Second {
			t.Errorf("the poller has run for %v", ran)
		}
	})
	if left := d.BranchesToPoll(); left != nil {
		t.Errorf("%v is still watched", left)
	}
}

// Rules: SES-9.6
func TestUnreadNewsOfTheWatcherOutlastsAWeekend(t *testing.T) {
	for pause, want := range map[time.Duration]string{3 * day: "UNREAD", 31 * day: ""} {
		d := newDesk(t)
		w := d.watching("app", "fix", "")
		d.news("fix", "EARLIER", true)
		d.has(w.fire("Stop"), "EARLIER")
		d.news("fix", "UNREAD", true)
		w.kill()
		d.clock.sleep(pause)
		d.Sweep(t.Context(), d.inbox)
		mail := d.watching("next", "fix", "").woken()
		if d.has(mail, want); strings.Contains(mail, "EARLIER") {
			t.Errorf("mail came again: %q", mail)
		}
	}
}

// Rules: SES-9.7
func TestAnOldFailureWaitsForAPoll(t *testing.T) {
	for _, role := range []string{"", "fixer"} {
		d := newDesk(t)
		d.clock.sleep(time.Since(d.clock.Now()) - time.Hour)
		_, err := d.inbox.Publish(t.Context(), app.Message{Queue: inbox.WatchQueue, Payload: []byte(`{"kind":"failed","repo":"me/app","branch":"fix","text":"RED"}`)})
		d.must(err)
		w, other := d.watching("app", "fix", role), d.watching("other", "feat", role)
		d.news("feat", "REVIEW", true)
		d.has(other.fire("Stop"), "REVIEW")
		d.AfterRound(t.Context(), d.inbox, []Upstream{{Server: "example.com", Repo: "me/app", Branch: "feat"}})
		d.isEmpty(w.woken())
		d.isEmpty(w.fire("Stop"))
		d.AfterRound(t.Context(), d.inbox, d.BranchesToPoll())
		d.has(w.woken(), "RED")
	}
}
