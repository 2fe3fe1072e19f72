package jobs

import (
	"fmt"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/table"
)

// Rules: JOB-7.2, JOB-7.3, JOB-7.5
func TestWhatCanBeCancelled(t *testing.T) {
	item := inbox.Item{ID: 7, Queue: "todo"}
	job := func(f Facts) Facts {
		f.Subscription, f.Item, f.Now = inbox.Subscription{Name: "night", Rules: leasing}, item, now
		return f
	}
	waiting, done := job(Facts{}), job(Facts{Ack: &inbox.Ack{}})
	rejected := job(Facts{Filter: FilterOutcome{Rejects: true}})
	unread := Facts{Subscription: inbox.Subscription{Name: "audit", Rules: inbox.DefaultRules("todo")}, Item: item}
	in := func(all ...Facts) Target { return Target{Number: 7, Item: item, Subscriptions: all} }
	scheduled := func(target Target) Target {
		target.ScheduledQueue = "later"
		return target
	}
	const plain = "<nil> [] []"
	for name, row := range map[string]struct {
		Target
		want string
	}{
		"waiting":              {in(waiting), plain},
		"running":              {in(job(Facts{Lease: &inbox.Lease{Owner: "ann", Until: now + 1}})), "<nil> [] [ann]"},
		"dead":                 {in(job(Facts{Lease: &inbox.Lease{Owner: "ann", Parked: true}})), plain},
		"no other needs it":    {in(done, rejected, waiting), plain},
		"another needs it":     {in(unread, waiting), "<nil> [several subscriptions still need item 7, and all would lose it: audit, night]"},
		"a scheduled namesake": {scheduled(in(waiting)), "<nil> [7 is also the number of a scheduled message"},
		"done":                 {in(unread, done), "job 7 is already done"},
		"rejected":             {in(rejected), "no worker will get item 7"},
		"nobody leases":        {in(unread), "no subscription leases"},
		"no subscription yet":  {in(), `<nil> [the queue "todo" has no subscription yet`},
		"news of a branch":     {Target{Number: 7, Item: inbox.Item{ID: 7, Queue: inbox.WatchQueue}}, "is not a job"},
		"a message":            {Target{Number: 7, Item: inbox.Item{ID: 7, Queue: "mail:ann"}}, "tundish unsend 7"},
		"missing":              {Target{Number: 7}, "there is no item 7"},
		"only scheduled":       {scheduled(Target{Number: 7}), "run tundish unschedule 7"},
	} {
		if got := fmt.Sprint(row.Check(), row.Doubts(), row.Holders()); !strings.Contains(got, row.want) {
			t.Errorf("%s: got %s, want %s", name, got, row.want)
		}
	}
}

// Rules: JOB-7.1
func TestWhatACancelledJobHadDone(t *testing.T) {
	check := table.Of(t, waitingJob(), func(f Facts) string { return fmt.Sprint(Target{Subscriptions: []Facts{f}}.Traces()) })
	after := func(lease func(*Facts), failures ...inbox.Failure) func(*Facts) {
		return func(f *Facts) { lease(f); f.History = failures }
	}
	failed := func(text string) inbox.Failure {
		return inbox.Failure{Number: 1, Kind: inbox.FailedWithError, Error: text}
	}
	postponed := inbox.Failure{Number: 1, Kind: inbox.Postponed, Error: "later"}

	check("it waits", "[]", nil)
	check("its first attempt runs", "[]", leased("ann", 101, 1))
	check("it was interrupted", "[{s 0 }]", leased("", 100, 0))
	check("its second attempt runs", "[{s 2 }]", leased("ann", 101, 2))
	check("it runs after a postponement", "[{s 1 }]", after(leased("ann", 101, 1), postponed))
	check("it has failed twice", "[{s 2 second}]", after(leased("", 100, 2), failed("first"), failed("second")))
	check("its last attempt gave no reason", "[{s 3 first}]", after(leased("ann", 100, 3), failed("first"), failed("")))
}

// Rules: KEY-2.4
func TestWhichDeadLettersHoldAKey(t *testing.T) {
	dead := waitingJob()
	leased("ann", 100, 3)(&dead)
	dead.Item.Key, dead.Subscription.Rules.OrderByKey = new("order-7"), true

	check := table.Of(t, dead, func(f Facts) bool { return Target{Item: f.Item, Subscriptions: []Facts{f}}.IsDeadInOrder() })
	check("it is dead, and has a key", true, nil)
	check("it has no key", false, func(f *Facts) { f.Item.Key = nil })
	check("its subscription ignores keys", false, func(f *Facts) { f.Subscription.Rules.OrderByKey = false })
	check("it is running", false, leased("ann", 101, 3))
}
