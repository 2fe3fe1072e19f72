package session

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/session/polling"
	"github.com/tundish-go/tundish/cmd/internal/session/pushes"
)

// shipScript commits, and pushes the branch pay in a way that no hook sees.
const shipScript = commit + " && sh ../ship"

// shipping begins a session in a clone in which shipScript works.
func (d desk) shipping() (_ *window, folder string) {
	d.Helper()
	d.clock.sleep(time.Since(d.clock.Now())) // git logs the real time
	folder = d.served("app")
	d.sh(folder, "echo 'git push -q origin HEAD:pay' >../ship")
	return d.listening(folder), folder
}

// shipUnseen runs shipScript in a turn that does not end, and without a round of the poller.
func (w *window) shipUnseen() {
	w.Helper()
	w.begin()
	w.call(shipScript)
	w.is(w.pushed(), "")
}

// resume continues the conversation of a window in a new process.
func (d desk) resume(w *window, folder string) *window {
	resumed := d.start("claude-code", folder)
	resumed.hook.Recipes = w.hook.Recipes
	resumed.show(w.hook.Input.Conversation)
	resumed.fire("SessionStart")
	return resumed
}

// watchesPayFor checks that the branch pay is watched for a closed conversation, and that the poller
// has nothing left to look for.
func (d desk) watchesPayFor(conversation string) {
	d.Helper()
	closed := d.Records.ClosedPushes()
	if len(closed) != 1 || closed[0].Branch != "pay" || closed[0].Conversation != conversation || !closed.AnyWatching() {
		d.Errorf("the pushes of closed sessions are %+v, want pay of %s", closed, conversation)
	}
	if closing := d.Records.ClosingSessions(); len(closing) > 0 {
		d.Errorf("%s is still closing", closing[0].Name)
	}
}

func (d desk) hasPayOnceInHistory() {
	d.Helper()
	events, err := os.ReadFile(filepath.Join(d.Records.Folder(), "events"))
	if d.must(err); strings.Count(string(events), `"pay"`) != 1 {
		d.Errorf("the history does not have the push once:\n%s", events)
	}
}

// Rules: WATCH-14.7
func TestAnUnseenPushIsWatchedWhateverClosesItsSession(t *testing.T) {
	for name, closeSession := range map[string]func(*window){
		"a sweep":            func(w *window) { w.kill(); w.Sweep(w.Context(), w.inbox) },
		"the end of a round": func(w *window) { w.kill(); w.AfterRound(w.Context(), w.inbox, nil) },
		"another session":    func(w *window) { w.kill(); w.claude(w.clone("other", "me/other", "main"), "other.claude ") },
	} {
		t.Run(name, func(t *testing.T) {
			d := newDesk(t)
			w, _ := d.shipping()
			w.shipUnseen()
			closeSession(w)
			d.round()
			d.watchesPayFor(w.hook.Input.Conversation)
			d.hasPayOnceInHistory()
		})
	}
}

// Rules: WATCH-14.7
func TestAnUnseenPushIsWatchedAfterItsHostResumesAnotherConversation(t *testing.T) {
	d := newDesk(t)
	w, folder := d.shipping()
	earlier := d.listening(folder)
	d.must(d.End(t.Context(), d.inbox, &earlier.hook))
	earlier.kill()

	pusher := w.hook.Input.Conversation
	w.shipUnseen()
	w.show(earlier.hook.Input.Conversation)
	w.fire("SessionStart")
	d.round()
	d.watchesPayFor(pusher)
}

// Rules: WATCH-14.7, WATCH-3.6
func TestAPushToAForkIsWatchedAfterQuittingOnlyIfTheServerConfirmsIt(t *testing.T) {
	d := newDesk(t)
	w, folder := d.shipping()
	d.git(d.Home, "init --bare -b main server/you/app.git")
	d.git(folder, "remote add fork git@example.com:you/app.git")
	w.begin()
	w.call(commit + " && git push -q fork HEAD:pay")
	d.must(d.End(t.Context(), d.inbox, &w.hook))

	d.PushFinder(d.inbox)(t.Context(), func(context.Context, Upstream) rules.Confirmation { return rules.Confirmation{Answered: true} })
	if watched := d.BranchesToPoll(); watched != nil {
		t.Errorf("%v is watched, though the server has no such branch", watched)
	}
	d.round()
	d.watchesPayFor(w.hook.Input.Conversation)
}

// Rules: WATCH-14.7
func TestTheSearchForALastPushIsRepeatedAfterGitHasFailed(t *testing.T) {
	d := newDesk(t)
	w, _ := d.shipping()
	w.shipUnseen()
	w.kill()
	d.Sweep(t.Context(), d.inbox)

	path := os.Getenv("PATH")
	t.Setenv("PATH", "")
	d.round()
	if watched := d.BranchesToPoll(); watched != nil {
		t.Fatalf("%v was found without git", watched)
	}
	t.Setenv("PATH", path)
	d.round()
	d.watchesPayFor(w.hook.Input.Conversation)
}

// Rules: WATCH-14.7, SES-9.8
func TestASessionThatIsKilledWithThePusherDoesNotTakeItsPush(t *testing.T) {
	d := newDesk(t)
	bystander, folder := d.shipping()
	pusher := d.listening(folder)
	bystander.begin()
	pusher.run(commit + " && git push -q origin HEAD:pay")
	pusher.kill()
	bystander.kill()
	d.Sweep(t.Context(), d.inbox)
	d.round()
	d.watchesPayFor(pusher.hook.Input.Conversation)
}

// Rules: WATCH-14.7
func TestAClosingSessionDoesNotTakeAPushFromAfterItsEnd(t *testing.T) {
	d := newDesk(t)
	w, folder := d.shipping()
	w.begin()
	d.must(d.End(t.Context(), d.inbox, &w.hook))
	tick()
	d.sh(folder, shipScript)
	d.round()
	if watched := d.BranchesToPoll(); watched != nil {
		t.Errorf("%v is watched", watched)
	}
}

// The poller has listed the session, and another process closes it before the push is stored.
// Rules: WATCH-14.7
func TestAPushIsFoundAgainIfItsSessionIsClosedDuringTheSearch(t *testing.T) {
	d := newDesk(t)
	w, _ := d.shipping()
	w.shipUnseen()
	w.kill()
	listed := d.Records.Sessions()[0]
	before := d.Records.Work(listed).SearchedUntil
	d.Sweep(t.Context(), d.inbox)
	d.must(pushes.NewFinder(d.Reconciler).FindPushes(t.Context(), d.inbox, listed))
	if until := d.Records.Work(listed).SearchedUntil; until != before {
		t.Errorf("the next search skips what was logged before %d", until)
	}
	d.round()
	d.watchesPayFor(w.hook.Input.Conversation)
}

// Rules: WATCH-14.7
func TestAResumedSessionGetsTheUnseenPushOfItsConversation(t *testing.T) {
	for name, isFoundBefore := range map[string]bool{"before the next round": false, "after a round": true} {
		t.Run(name, func(t *testing.T) {
			d := newDesk(t)
			w, folder := d.shipping()
			w.shipUnseen()
			w.kill()
			if isFoundBefore {
				d.Sweep(t.Context(), d.inbox)
				d.round()
			}
			resumed := d.resume(w, folder)
			d.round()
			d.is(resumed.pushed(), "pay")
			d.hasPayOnceInHistory()
			if closing := d.Records.ClosingSessions(); len(closing) > 0 {
				t.Errorf("%s is still closing", closing[0].Name)
			}
		})
	}
}

// Rules: WATCH-14.7
func TestDroppingAClosingSessionKeepsALaterOneOfItsConversation(t *testing.T) {
	d := newDesk(t)
	w, folder := d.shipping()
	d.must(d.End(t.Context(), d.inbox, &w.hook))
	w.kill()
	earlier := d.Records.ClosingSessions()[0]

	resumed := d.resume(w, folder)
	resumed.shipUnseen()
	resumed.kill()
	d.Sweep(t.Context(), d.inbox)
	d.must(d.DropClosing(t.Context(), earlier))
	d.round()
	d.watchesPayFor(w.hook.Input.Conversation)
}

// Rules: WATCH-14.4
func TestAnUnseenPushIsNotWatchedOnceItsHostIsUnwatched(t *testing.T) {
	d := newDesk(t)
	w, _ := d.shipping()
	w.shipUnseen()
	w.kill()
	d.Sweep(t.Context(), d.inbox)
	d.must(d.Unwatch(t.Context(), "claude-code"))
	d.round()
	if watched := d.BranchesToPoll(); watched != nil {
		t.Errorf("%v is still watched", watched)
	}
}

// Rules: WATCH-14.1
func TestThePollerWaitsTwoHoursForADatabaseThatCannotCloseTheLastSession(t *testing.T) {
	d, store := newDesk(t), &fillableStore{Store: memory.New().Open()}
	var err error
	d.inbox, err = app.NewInternal(app.Options{Store: store, Clock: d.clock, Expressions: jq.New(), Payloads: payload.New()})
	d.must(err)
	w, _ := d.shipping()
	w.kill()
	store.full = true

	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		d.must(d.Poll(t.Context(), polling.Job{
			Inbox:          d.inbox,
			IsInboxDeleted: func(context.Context) bool { return false },
			Run:            func(ctx context.Context) error { <-ctx.Done(); return nil },
		}))
		if ran := time.Since(began).Round(time.Minute); ran != rules.MaxWatchAfterPush {
			t.Errorf("the poller has run for %v", ran)
		}
	})
}

// Rules: SEE-4.9
func TestASessionThatIsFoundDeadKeepsTheTimeOfItsLastWork(t *testing.T) {
	d := newDesk(t)
	w, _ := d.shipping()
	w.run(commit + " && git push -q origin HEAD:pay")
	s := d.Records.Sessions()[0]
	hourAgo := time.Now().Add(-time.Hour)
	s.WorkedAt = hourAgo.UnixMicro()
	d.Records.Touch(s)
	w.kill()
	w.Sweep(w.Context(), w.inbox)
	if closed := d.Records.ClosedPushes(); len(closed) != 1 || closed[0].WorkedAt != hourAgo.Unix() {
		t.Errorf("the pushes of closed sessions are %+v, want one with work at %d", closed, hourAgo.Unix())
	}
}
