package inbox_test

import (
	"fmt"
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
