// Package unmarked keeps tundish follow from printing anything twice to a slow reader. A pull whose text does not fit
// into the pipe rolls back, and follow finishes the text without the write lock. Later pulls mark those items as
// delivered, and leave them out of their own texts (WAIT-3.4).
package unmarked

import (
	"maps"
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Output is what the reader has been given by pulls that have rolled back, by subscription.
type Output map[string]printed

type printed struct {
	items  map[int64]bool
	counts inbox.Counts
}

// Add records the text of a pull that has rolled back. plan is a result of [Output.OmitFrom].
func (o Output) Add(plan inbox.Plan) {
	for _, batch := range plan.Batches {
		if !batch.Printed {
			continue
		}

		earlier, exists := o[batch.Subscription.Name]
		if !exists {
			earlier.items = map[int64]bool{}
		}
		for _, id := range batch.Items {
			earlier.items[id] = true
		}
		earlier.counts = earlier.counts.Plus(batch.Status.Counts)
		o[batch.Subscription.Name] = earlier
	}
}

// CountOf returns the number of a subscription's items that are printed, but not marked.
func (o Output) CountOf(subscription string) int64 { return int64(len(o[subscription].items)) }

// OmitFrom returns the part of a plan that is new to the reader. The result is only for printing.
func (o Output) OmitFrom(plan inbox.Plan) inbox.Plan {
	batches := slices.Clone(plan.Batches)
	for i, batch := range batches {
		if earlier, exists := o[batch.Subscription.Name]; exists && batch.Printed {
			batches[i] = earlier.omitFrom(batch)
		}
	}
	return inbox.Plan{Batches: batches}
}

func (p printed) omitFrom(batch inbox.Batch) inbox.Batch {
	rest := batch
	rest.Items, rest.Texts = nil, nil
	for i, id := range batch.Items {
		if !p.items[id] {
			rest.Items = append(rest.Items, id)
			rest.Texts = append(rest.Texts, batch.Texts[i])
		}
	}
	rest.Leases = slices.DeleteFunc(slices.Clone(batch.Leases), func(lease inbox.Lease) bool { return p.items[lease.Item] })

	rest.Status.Delivered = int64(len(rest.Items))
	rest.Status.Counts = excess(batch.Status.Counts, p.counts)
	rest.Printed = len(rest.Items) > 0 || rest.Status.Counts != inbox.Counts{}
	return rest
}

// Settle forgets what a committed pull has marked or passed. Items that newer mail has crowded out of that pull stay
// for the next one. If it has delivered nothing, they are gone, or another reader has taken them.
func (o Output) Settle(committed inbox.Plan) {
	if committed.Delivered() == 0 {
		clear(o)
		return
	}

	for _, batch := range committed.Batches {
		name := batch.Subscription.Name
		earlier := o[name]
		if batch.Printed {
			earlier.counts = excess(earlier.counts, batch.Status.Counts)
		}

		position := inbox.BoundSubscription{Subscription: batch.Subscription, Binding: batch.Binding}.Position()
		maps.DeleteFunc(earlier.items, func(id int64, _ bool) bool { return id <= position })

		if len(earlier.items) == 0 && earlier.counts == (inbox.Counts{}) {
			delete(o, name)
		} else {
			o[name] = earlier
		}
	}
}

// excess returns by how much each count of a exceeds that of b.
func excess(a, b inbox.Counts) inbox.Counts {
	return inbox.Counts{
		Dropped: max(0, a.Dropped-b.Dropped),
		Errors:  max(0, a.Errors-b.Errors),
		Parked:  max(0, a.Parked-b.Parked),
	}
}
