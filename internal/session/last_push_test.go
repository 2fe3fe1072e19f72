package session

import (
	"context"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/internal/session/polling"
)

// killAfterUnseenPush lets a script of a new session push the branch pay, and then kills the host.
// Neither a hook nor a round of the poller has seen the push.
func (d desk) killAfterUnseenPush() {
	d.Helper()
	d.clock.sleep(time.Since(d.clock.Now())) // git logs the real time
	folder := d.served("app")
	d.sh(folder, "echo 'git push -q origin HEAD:pay' >../ship")
	w := d.listening(folder)
	w.begin()
	w.call(commit + " && sh ../ship")
	d.is(w.pushed(), "")
	w.kill()
}

func (d desk) watchesPayWithoutASession() bool {
	closed := d.Records.ClosedPushes()
	return len(closed) == 1 && closed[0].Branch == "pay" && closed.AnyWatching()
}

// Rules: WATCH-14.1
func TestTheLastPushOfAKilledSessionIsWatchedWhateverClosesTheSession(t *testing.T) {
	for name, closeSession := range map[string]func(desk){
		"a sweep":            func(d desk) { d.Sweep(d.Context(), d.inbox) },
		"the end of a round": func(d desk) { d.AfterRound(d.Context(), d.inbox, nil) },
		"another session":    func(d desk) { d.claude(d.clone("other", "me/other", "main"), "other.claude ") },
	} {
		t.Run(name, func(t *testing.T) {
			d := newDesk(t)
			d.killAfterUnseenPush()
			closeSession(d)
			if !d.watchesPayWithoutASession() {
				t.Errorf("the pushes of closed sessions are %+v", d.Records.ClosedPushes())
			}
		})
	}
}

// Rules: WATCH-14.1
func TestThePollerWatchesTheLastPushThoughClosingItsSessionFailsAtFirst(t *testing.T) {
	d, store := newDesk(t), &fillableStore{Store: memory.New().Open()}
	var err error
	d.inbox, err = app.New(app.Options{Store: store, Clock: d.clock, Expressions: jq.New(), Payloads: payload.New()})
	d.must(err)
	d.killAfterUnseenPush()

	attempts, watched := 0, false
	d.must(d.Poll(t.Context(), polling.Job{
		Inbox: d.inbox,
		IsInboxDeleted: func(context.Context) bool { // each attempt begins with this question
			attempts++
			store.full = attempts == 1
			return false
		},
		Run: func(context.Context) error { watched = d.watchesPayWithoutASession(); return nil },
	}))
	if !watched {
		t.Errorf("the poller has ended without watching; the pushes of closed sessions are %+v", d.Records.ClosedPushes())
	}
}
