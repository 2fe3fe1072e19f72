package runner

import (
	"fmt"
	"io"
	"slices"
	"testing"

	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/test/servicetest"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports"
)

// Rules: WORK-5.4
func TestCountsWaitUntilTheLastResultIsStored(t *testing.T) {
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	ctx, s := t.Context(), servicetest.Open(t, memory.New().Open(), ports.SystemClock())
	rules := inbox.Rules{Queue: "jobs", Share: inbox.One, Consume: inbox.OnAck, Limit: 1, Lease: 3600, MaxAttempts: 1}
	must(s.Inbox.Subscribe(ctx, app.Subscribe{Name: "night", Subscriber: "worker", Rules: &rules}))
	must(s.Inbox.Publish(ctx, app.Message{Queue: "jobs", Payload: []byte("1")}))
	must(s.Inbox.Pull(ctx, app.Pull{Subscription: "night", Subscriber: "worker"}, io.Discard))

	var notes []string
	note := func(format string, args ...any) { notes = append(notes, fmt.Sprintf(format, args...)) }
	w := &watcher{runner: &runner{service: s, Options: Options{Subscription: "night", Subscriber: "worker", Note: note}}}
	w.beginJob(ctx, 1, nil)
	w.endJob()

	w.noteWait(ctx, w.activity, "paused")
	must(s.Inbox.Ack(ctx, app.Ack{Item: 1, Subscriber: "worker"}))
	w.noteWait(ctx, w.activity, "paused")
	if want := []string{"night: 1 done, 0 running, 0 waiting, 0 dead", "paused"}; !slices.Equal(notes, want) {
		t.Errorf("the notes are %q, want %q", notes, want)
	}
}
