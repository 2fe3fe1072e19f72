package web

import (
	"fmt"
	"io"
	"maps"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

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

// postponedJob publishes a job, and has it wait a day for its retry.
func (r *rig) postponedJob(queue string) int64 {
	r.Helper()
	rules := inbox.DefaultRules(queue)
	rules.Share, rules.Consume = inbox.One, inbox.OnAck
	r.subscribe(queue, "worker", rules)
	id := r.publish(queue, "", "1")
	r.pull(queue, "worker")
	_, err := r.inbox.Nack(r.Context(), app.Nack{Items: []int64{id}, Subscriber: "worker", Delay: secondsPerDay})
	r.must(err)
	return id
}

// Rules: WEB-8.6
func TestMetricsHaveTheAgeOfEachSubscriptionsOldestUnfinishedJob(t *testing.T) {
	r := newRig(t)
	r.postponedJob("emails")
	r.deadJob("orders")
	r.subscribe("audit", "ann", inbox.DefaultRules("emails"))
	r.clock.at.Add(7200)

	_, text, _ := r.ask("GET", "/metrics", "", bearer("token"))
	got := figures(t, text)
	maps.DeleteFunc(got, func(name string, _ int64) bool { return !strings.HasPrefix(name, "oldest_unfinished_job_seconds ") })
	want := map[string]int64{"oldest_unfinished_job_seconds emails": 7200, "oldest_unfinished_job_seconds orders": 0}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// Rules: WEB-8.6
func TestSubscriptionsWithTheOldestJobsKeepTheirSeries(t *testing.T) {
	var subscriptions []app.SubscriptionStatus
	want := map[string]int64{}
	for age := range int64(maxSeries + 1) {
		name := fmt.Sprint("tenant-", age)
		subscriptions = append(subscriptions, app.SubscriptionStatus{
			Subscription: name, Rules: inbox.Rules{Share: inbox.One, Consume: inbox.OnAck}, UnfinishedAge: age,
		})
		want["oldest_unfinished_job_seconds "+name] = age
	}
	delete(want, "oldest_unfinished_job_seconds tenant-0")

	var all gauges
	all.writeUnfinishedAges(subscriptions)
	if diff := cmp.Diff(want, figures(t, all.String())); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
