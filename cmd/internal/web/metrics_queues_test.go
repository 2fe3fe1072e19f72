package web

import (
	"io"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Rules: WEB-8.1
func TestMetricsCountEachQueuesRunningAndDeadJobs(t *testing.T) {
	r := newRig(t)
	in, ctx := r.page.Service.Inbox, t.Context()
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	for queue, attempts := range map[string]int64{"orders": 5, "returns": 1} {
		rules := inbox.DefaultRules(queue)
		rules.Share, rules.Consume, rules.MaxAttempts, rules.Limit = inbox.One, inbox.OnAck, attempts, 3
		must(in.Subscribe(ctx, app.Subscribe{Name: queue, Subscriber: "worker", Rules: &rules}))
		var last app.Published
		for range 3 {
			var err error
			last, err = in.Publish(ctx, app.Message{Queue: queue, Payload: []byte("1")})
			must(last, err)
		}
		must(in.Pull(ctx, app.Pull{Subscription: queue, Subscriber: "worker"}, io.Discard))
		must(in.Nack(ctx, app.Nack{Items: []int64{last.ID}, Subscriber: "worker", Delay: 60}))
	}
	_, text, _ := r.ask("GET", "/metrics", "", bearer("token"))
	got := figures(t, text)
	for name, want := range map[string]int64{
		"queue_running_jobs orders": 2, "queue_dead_letters orders": 0, "queue_running_jobs returns": 2, "queue_dead_letters returns": 1,
	} {
		if n, ok := got[name]; !ok || n != want {
			t.Errorf("%s is %d, want %d", name, n, want)
		}
	}
}
