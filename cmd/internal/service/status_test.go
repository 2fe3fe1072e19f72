package service

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain/inbox"
)

// What needs somebody comes in the order of its weight, with a command that helps.
// Rules: SEE-1.1
func TestFindingsAreOrderedByWeightAndHaveACommand(t *testing.T) {
	all := app.Overview{
		Subscriptions: []app.SubscriptionStatus{
			{Subscription: "builds", Queue: "ci", Subscribers: []app.Lag{
				{Subscriber: "fixer", Unread: 3, Age: 2*3600 + 5, LastError: "no number"}, {Subscriber: "idle", Age: 9000}, {Subscriber: "new", Unread: 9, Age: 3599},
			}},
			{Subscription: "left", Queue: "events"},
			{Subscription: "mail:planner", Queue: "mail:planner", Subscribers: []app.Lag{{Subscriber: "planner", Unread: 1, Age: 86400 * 3}}},
			{Subscription: "work", Queue: "jobs", Rules: inbox.Rules{Share: inbox.One}, Parked: 2, Subscribers: []app.Lag{
				{Subscriber: "w1", Unread: 1, Age: 4000}, {Subscriber: "w2", Unread: 1, Age: 4000},
			}},
		},
		Queues: []app.QueueStatus{
			{Queue: "ci", Items: 9}, {Queue: "events", Items: 1}, {Queue: "jobs", Items: 4}, {Queue: "later", Scheduled: 1}, {Queue: "mail:planner", Items: 1},
		},
	}
	all.Agents = []app.Agent{{Name: "fixer"}, {Name: "planner"}}
	g := StatusOf(all, nil, 0, map[string]session.Agent{"fixer": {CanWake: true, WakeUpsToday: 70}}, explainBlocker(session.BlockedSession{WakeBlocker: rules.WakeBlocker{Reason: rules.RateLimit}, Record: session.Record{Name: "fixer"}}, time.Time{}))
	var needs []string
	for _, n := range g.NeedsUser {
		needs = append(needs, n.Text+" > "+strings.Join(n.Command, " "))
	}
	want := []string{
		"2 items of work failed on every attempt > list jobs --dead --subscription work",
		"the rules of builds fail: no number > doctor",
		"fixer has not read 3 items of builds; the oldest waits for 2 hours > pull builds --as fixer --peek",
		"planner has not read 1 message; the oldest waits for 3 days > pull mail:planner --as planner --peek",
		"nobody has read 1 item of work; the oldest waits for 66 minutes > pull work --as w1 --peek",
		"mail has woken fixer 60 times in an hour; further mail waits for its next turn > agents",
		"nobody reads the queue events (1 item) > subscribe events --as WHO --queue events",
	}
	if !slices.Equal(needs, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(needs, "\n"), strings.Join(want, "\n"))
	}
	readers := ""
	for _, q := range g.Queues {
		readers += q.Queue + "=" + strings.Join(q.Readers, ",") + " "
	}
	if readers != "ci=fixer,idle,new events= jobs=w1,w2 later= " {
		t.Error(readers)
	}
}

// Rules: SEE-1.13
func TestABacklogNeedsNobodyWhileItsJobsAreRunning(t *testing.T) {
	q := newNightQueue(t, "")
	want := func(needsUser, waits string) {
		t.Helper()
		all, bounds, err := ReadOverview(t.Context(), q.Inbox)
		q.must(nil, err)
		textOf := func(findings []Finding) string {
			var texts []string
			for _, finding := range findings {
				texts = append(texts, finding.Text)
			}
			return strings.Join(texts, "\n")
		}
		if status := StatusOf(all, bounds, 0, nil); textOf(status.NeedsUser) != needsUser || textOf(status.WaitingMail) != waits {
			t.Errorf("%q needs the user, and %q waits", textOf(status.NeedsUser), textOf(status.WaitingMail))
		}
	}
	q.publish(3, "1", app.Message{})
	q.seconds = 3 * 3600
	q.pull()
	want("", "night has 1 job running; the oldest of the others has waited for 3 hours")
	q.seconds += 60 // its worker has died
	want("nobody has read 3 items of night; the oldest waits for 3 hours", "")
	q.seconds = 3 * 86400
	q.pull()
	want("nobody has read 2 items of night; the oldest waits for 3 days", "")
}
