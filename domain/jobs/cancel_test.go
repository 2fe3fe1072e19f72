package jobs

import (
	"fmt"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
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
