package inbox_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain/inbox"
)

// This package alone makes an inbox, if your program keeps the data. Here the queue is a slice, the
// filter is Go code, and the subscriber's position is a field. The planner decides what a pull prints,
// and what you must store afterward.
func Example() {
	const now = 1_800_000_000
	var queue []inbox.Item
	for i, text := range []string{`"web failed"`, `"api passed"`, `"docs failed"`} {
		queue = append(queue, inbox.Item{ID: int64(i + 1), Queue: "ci", Payload: []byte(text), CreatedAt: now})
	}
	red := inbox.Subscription{Name: "red", Rules: inbox.DefaultRules("ci")}
	red.Rules.Limit = 1
	newest := int64(len(queue))
	binding := inbox.NewBinding(red, "fixer", newest)

	pull := func() {
		window := inbox.Window{Bound: inbox.BoundSubscription{Subscription: red, Binding: binding, Newest: newest}, Through: newest}
		for _, item := range queue[binding.Position:] {
			scanned := inbox.ScannedItem{ID: item.ID}
			if strings.Contains(string(item.Payload), "failed") {
				scanned.Result, scanned.Text = inbox.Matched, inbox.ItemText(item, red.Rules.Consume, nil, inbox.DefaultMaxBytes, "")
			}
			window.Items = append(window.Items, scanned)
		}
		planner := inbox.NewPlanner(inbox.DefaultMaxBytes, now)
		planner.Add(window)
		plan := planner.Plan()
		fmt.Print(string(plan.Output()))
		binding = plan.Batches[0].Binding // stored only after the printing, so that a crash loses nothing
	}
	pull()
	pull()
	pull() // nothing is left

	// Output:
	// tundish: subscription=red subscriber=fixer delivered=1 more=1 unacked=0 parked=0 errors=0 dropped=0 lease=0
	// [ci#1] "web failed"
	// tundish: subscription=red subscriber=fixer delivered=1 more=0 unacked=0 parked=0 errors=0 dropped=0 lease=0
	// [ci#3] "docs failed"
}

// A lease gives an item to one worker for a while. Here the first worker crashes, and the second gives the item back.
// That was its last attempt, so it becomes a dead letter.
func ExampleGrant() {
	now := int64(1_800_000_000)
	rules := inbox.DefaultRules("orders")
	rules.Share, rules.Consume = inbox.One, inbox.OnAck
	rules.Lease, rules.MaxAttempts = 60, 2
	shipping := inbox.Subscription{Name: "shipping", Rules: rules}
	const item = 7

	lease := inbox.Grant(rules, shipping.Name, "ann", item, 0, now)
	bob := inbox.ClaimFacts{
		Bound: inbox.BoundSubscription{Subscription: shipping, Binding: inbox.NewBinding(shipping, "bob", item)},
		Item:  item,
		Lease: &lease,
	}
	_, err := inbox.DecideAck(bob, "", now)
	if claimed, ok := errors.AsType[*inbox.ClaimedError](err); ok {
		fmt.Println("bob cannot ack what", claimed.Owner, "has")
	}

	now += 60
	fmt.Println("a minute later, it can be leased again:", lease.Retryable(rules, now))
	lease = inbox.Grant(rules, shipping.Name, "bob", item, lease.Attempts, now)

	lease, err = inbox.DecideNack(bob, 0, now)
	fmt.Println("attempts:", lease.Attempts, "parked:", lease.IsParked(rules, now), "error:", err)

	// Output:
	// bob cannot ack what ann has
	// a minute later, it can be leased again: true
	// attempts: 2 parked: true error: <nil>
}

// A queue has the items 1 to 5, and its subscriber has read two of them. The limit on their number waits for that
// subscriber. The limit on their age does not, so the subscriber is told what it has missed.
func ExampleRetention() {
	const now = 1_800_000_000
	ids := []int64{1, 2, 3, 4, 5}
	createdAt := map[int64]int64{1: now - 500, 2: now - 400, 3: now - 300, 4: now - 200, 5: now}
	limits := inbox.Retention{MaxItems: 1, MaxAge: 250}
	readers := []inbox.QueueReader{{
		Subscription: inbox.Subscription{Name: "builds", Rules: inbox.DefaultRules("ci")},
		Bindings:     []inbox.Binding{{Subscription: "builds", Subscriber: "fixer", Position: 2}},
	}}

	excess := ids[:limits.Excess(int64(len(ids)))]
	fmt.Println("too many:", excess, "removable up to:", inbox.Hold(readers, slices.Max(excess)))

	before, _ := limits.AgedBefore(now)
	firstKept := slices.IndexFunc(ids, func(id int64) bool { return createdAt[id] >= before })
	removed := ids[:firstKept]
	matchesFilter := func(string, int64) bool { return true }
	inbox.Drop(readers, inbox.Losses(readers, removed, nil, nil), matchesFilter)

	fixer := readers[0].Bindings[0]
	fixer.Position = inbox.Advance(fixer.Position, removed, ids[firstKept])
	fmt.Println("too old:", removed, "dropped:", fixer.Unreported.Dropped, "position:", fixer.Position)

	// Output:
	// too many: [1 2 3 4] removable up to: 2
	// too old: [1 2 3] dropped: 1 position: 3
}
