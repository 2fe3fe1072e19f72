package poller

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/memory"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/recipes"
	"github.com/tundish-go/tundish/cmd/internal/test/servicetest"
	"github.com/tundish-go/tundish/ports"
)

// No poller of the sessions runs, as after a shutdown.
// Rules: WATCH-14.8
func TestAPushWithoutChecksIsListedUntilAPollShowsThatNoneHasStarted(t *testing.T) {
	simulate(t, func(r *rig) {
		push := rules.ClosedPush{Upstream: r.branches[0], PushedAt: time.Now().Unix(), State: rules.Watching, Agent: "app.claude", Folder: r.TempDir()}
		err := r.service.Sessions.Records.EditClosedPushes(r.Context(), func(rules.ClosedPushes) rules.ClosedPushes { return rules.ClosedPushes{push} })
		if err != nil {
			r.Fatal(err)
		}
		expectListed := func(want bool) {
			r.Helper()
			_, findings, err := r.service.Builds.Report(r.Context())
			if isListed := strings.Contains(fmt.Sprint(findings), "has not seen the checks end"); isListed != want || err != nil {
				r.Errorf("the findings are %+v (%v)", findings, err)
			}
		}
		poll := func() {
			r.Helper()
			p := r.start(true)
			if err := p.run(r.Context()); err != nil {
				r.Fatal(err)
			}
		}

		poll()
		time.Sleep(8 * time.Hour)
		expectListed(true)
		poll()
		expectListed(false)
	})
}

// The session stays open until a shutdown, so no poll ever sees its push as a closed one.
// Rules: WATCH-14.8
func TestAPushIsNotListedIfEarlierPollsHaveShownThatItGetsNoChecks(t *testing.T) {
	for polledFor, wantFindings := range map[time.Duration]int{4 * time.Minute: 1, 6 * time.Minute: 0} {
		simulate(t, func(r *rig) {
			push := rules.ClosedPush{Upstream: r.branches[0], PushedAt: time.Now().Unix(), State: rules.Watching, Agent: "app.claude", Folder: r.TempDir()}
			pushes := rules.Pushes{Branches: []rules.Push{{Upstream: push.Upstream, At: push.PushedAt}}}
			r.sessions = []*rules.Session{{Name: push.Agent, Recipes: []string{recipes.Watch}, HasPushes: true, Pushes: pushes}}
			r.runFor(polledFor)
			time.Sleep(8 * time.Hour)
			err := r.service.Sessions.Records.EditClosedPushes(r.Context(), func(rules.ClosedPushes) rules.ClosedPushes { return rules.ClosedPushes{push} })
			if err != nil {
				r.Fatal(err)
			}

			if _, findings, err := r.service.Builds.Report(r.Context()); len(findings) != wantFindings || err != nil {
				r.Errorf("after polls for %v, the findings are %+v (%v)", polledFor, findings, err)
			}
		})
	}
}

// Rules: WATCH-14.2
func TestAnOverdueWatchEndsWhileTheDatabaseIsUnreachable(t *testing.T) {
	r := newRig(t)
	store := memory.New().Open()
	r.service = servicetest.Open(t, store, ports.SystemClock())
	records := r.service.Sessions.Records
	push := rules.ClosedPush{Upstream: r.branches[0], PushedAt: time.Now().Add(-rules.MaxWatchAfterPush).Unix(), State: rules.Watching}
	if err := records.EditClosedPushes(t.Context(), func(rules.ClosedPushes) rules.ClosedPushes { return rules.ClosedPushes{push} }); err != nil {
		t.Fatal(err)
	}
	p := r.start(false)
	if err := store.Close(); err != nil {
		t.Fatal(err)
	}

	for i, want := range []rules.WatchState{rules.Watching, rules.Watching, rules.Watching, rules.GivenUp} {
		if _, err := p.round(t.Context()); err == nil {
			t.Fatal("the round has worked without a database")
		}
		if got := records.ClosedPushes()[0].State; got != want {
			t.Fatalf("after %d failed rounds the push is %q, want %q", i+1, got, want)
		}
	}
}
