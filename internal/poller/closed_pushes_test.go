package poller

import (
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/memory"
	rules "github.com/tundish-go/tundish/internal/domain/session"
	"github.com/tundish-go/tundish/internal/test/servicetest"
	"github.com/tundish-go/tundish/ports"
)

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
	p.ClosedPushes = records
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
