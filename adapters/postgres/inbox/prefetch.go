package inbox

import (
	"fmt"
	"math"
	"slices"

	"github.com/tundish-go/tundish/adapters/postgres/db"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// rowRange has all rows with after < id ≤ through.
type rowRange[T any] struct {
	after, through int64
	rows           []T
}

// These are the most items of a queue, and acks or leases of a subscription, that come ahead. The
// server sends one more.
const (
	maxPrefetchedItems  = 8
	maxPrefetchedClaims = 32
)

// add appends a row, or ends the stretch before it.
func (s *rowRange[T]) add(id int64, row T, fits bool) {
	switch {
	case s.through < math.MaxInt64: // it has ended
	case fits:
		s.rows = append(s.rows, row)
	default:
		s.through = id - 1
	}
}

// Lookup says which bindings a transaction has asked for.
type Lookup struct {
	all                      bool // of the subscriber
	subscription, subscriber string
	earlier                  string // the first subscriber of BoundByBoth
}

// prefetchedBindings are those of a lookup, with what a pull or an ack asks next. That comes in the same
// round trip, and holds until the transaction changes something.
type prefetchedBindings struct {
	lookup Lookup
	found  []inbox.BoundSubscription
	leases map[string][]inbox.Lease // all of a subscription
	acks   map[string]rowRange[inbox.Ack]
	items  map[string]rowRange[inbox.Item] // by queue

	earlier *prefetchedBindings // of the lookup before; it has no earlier one itself
}

// leaseOwnerQueries returns what reads the binding of an item's lease.
func (b *prefetchedBindings) leaseOwnerQueries(item int64) []db.Question {
	return b.buildQueries(fmt.Sprintf("NULL, NULL, %d", item), false)
}

// queries returns what reads the bindings of the lookup. Without items, it leaves out what only
// pulls need.
func (b *prefetchedBindings) queries(withItems bool) []db.Question {
	name := "NULL"
	if !b.lookup.all {
		name = db.Quote(b.lookup.subscription)
	}
	return b.buildQueries(name+", "+db.Quote(b.lookup.subscriber), withItems)
}

// plainQueries returns what reads only the bindings, without functions.
func (b *prefetchedBindings) plainQueries() []db.Question {
	var bound boundRow
	var name *string
	if !b.lookup.all {
		name = &b.lookup.subscription
	}
	*b = prefetchedBindings{lookup: b.lookup}
	return []db.Question{{
		SQL: bindingsQuery, Args: []any{name, b.lookup.subscriber}, Dest: bound.dest(), Next: func() { b.found = append(b.found, bound.parse()) },
	}}
}

func (b *prefetchedBindings) buildQueries(args string, withItems bool) []db.Question {
	b.found, b.leases, b.acks, b.items = nil, map[string][]inbox.Lease{}, map[string]rowRange[inbox.Ack]{}, map[string]rowRange[inbox.Item]{}
	call := func(query string, dest []any, next func()) db.Question {
		return db.Question{SQL: "SELECT " + query + "(" + args + ")", Dest: dest, Next: next}
	}
	var bound boundRow
	var lease inbox.Lease
	queries := []db.Question{
		call("* FROM bindings", bound.dest(), func() { b.add(bound.parse(), withItems) }),
		call("* FROM prefetch_leases", leaseDest(&lease), func() { b.leases[lease.Subscription] = append(b.leases[lease.Subscription], lease) }),
	}
	if !withItems {
		return queries
	}
	var ack inbox.Ack
	var item inbox.Item
	return append(queries,
		call("* FROM prefetch_acks", ackDest(&ack), func() {
			s := b.acks[ack.Subscription]
			s.add(ack.Item, ack, len(s.rows) < maxPrefetchedClaims)
			b.acks[ack.Subscription] = s
		}),
		call(itemColumns+" FROM prefetch_items", itemDest(&item), func() {
			s := b.items[item.Queue]
			s.add(item.ID, item, item.Payload != nil && len(s.rows) < maxPrefetchedItems)
			b.items[item.Queue] = s
		}))
}

// add appends a binding. Without items, nothing comes after its position.
func (b *prefetchedBindings) add(bound inbox.BoundSubscription, withItems bool) {
	b.found = append(b.found, bound)
	name, queue, after := bound.Subscription.Name, bound.Subscription.Rules.Queue, max(bound.Subscription.Scan, bound.Binding.Position)
	b.leases[name] = nil
	if !withItems {
		return
	}
	b.acks[name] = rowRange[inbox.Ack]{after: after, through: math.MaxInt64}
	if known, ok := b.items[queue]; ok {
		after = min(after, known.after)
	}
	b.items[queue] = rowRange[inbox.Item]{after: after, through: math.MaxInt64}
}

// lookUpBindings returns the bindings of a lookup.
func (r Reader) lookUpBindings(lookup Lookup) ([]inbox.BoundSubscription, error) {
	r.facts.lastLookup = &lookup
	if known := r.findPrefetched(func(b *prefetchedBindings) bool { return b.lookup == lookup }); known.lookup == lookup {
		return slices.Clone(known.found), nil
	}
	b := &prefetchedBindings{lookup: lookup}
	queries := b.queries(r.facts.loadedItem == 0)
	if r.tx.Plain() {
		queries = b.plainQueries()
	}
	if err := r.tx.Ask(queries...); err != nil {
		return nil, err
	}
	if b.earlier = r.facts.prefetched; b.earlier != nil {
		b.earlier.earlier = nil
	}
	r.facts.prefetched = b
	return slices.Clone(b.found), nil
}

// findPrefetched returns what has come with the last lookup that fits, or nothing if it may have changed.
func (r Reader) findPrefetched(matches func(*prefetchedBindings) bool) *prefetchedBindings {
	for b := r.facts.prefetched; b != nil && !r.tx.Changed(); b = b.earlier {
		if matches(b) {
			return b
		}
	}
	return &prefetchedBindings{}
}

func (r Reader) prefetchedFor(subscription string) *prefetchedBindings {
	return r.findPrefetched(func(b *prefetchedBindings) bool { _, ok := b.leases[subscription]; return ok })
}

// Item implements [storage.ItemReader]. Whoever changes something about an item asks for its
// acks next, and for a binding: usually that of its lease.
func (w Writer) Item(id int64) (item inbox.Item, found bool, err error) {
	if w.tx.Changed() {
		return w.Reader.Item(id)
	}
	var ack inbox.Ack
	w.facts.loadedItem, w.facts.loadedItemAcks = id, nil
	b := &prefetchedBindings{}
	err = w.tx.Ask(append(b.leaseOwnerQueries(id),
		db.Question{SQL: "SELECT " + itemColumns + " FROM one_item($1)", Args: []any{id}, Dest: itemDest(&item), Next: func() { found = true }},
		db.Question{SQL: "SELECT * FROM acks_of($1)", Args: []any{id}, Dest: ackDest(&ack), Next: func() { w.facts.loadedItemAcks = append(w.facts.loadedItemAcks, ack) }},
	)...)
	if len(b.found) == 1 {
		b.lookup = Lookup{subscription: b.found[0].Subscription.Name, subscriber: b.found[0].Binding.Subscriber}
		w.facts.prefetched = b
	}
	return item, found, err
}

// prefetchedLeases returns the leases that a query selects, if they have come with the bindings.
func (r Reader) prefetchedLeases(subscription string, query storage.LeaseQuery) (found []inbox.Lease, known bool) {
	all, known := r.prefetchedFor(subscription).leases[subscription]
	if !known || len(all) > maxPrefetchedClaims {
		return nil, false
	}
	for _, lease := range all {
		if query.Selects(lease) {
			found = append(found, lease)
		}
	}
	return found, true
}

// prefetchedAck returns the ack of an item, if it is known whether there is one.
func (r Reader) prefetchedAck(subscription string, item int64) (ack inbox.Ack, found, known bool) {
	acks := r.prefetchedFor(subscription).acks[subscription]
	switch {
	case item == r.facts.loadedItem && !r.tx.Changed():
		acks.rows = r.facts.loadedItemAcks
	case item <= acks.after || item > acks.through:
		return ack, false, false
	}
	i := slices.IndexFunc(acks.rows, func(a inbox.Ack) bool { return a.Item == item && a.Subscription == subscription })
	if i < 0 {
		return ack, false, true
	}
	return acks.rows[i], true, true
}

// prefetchedClaims is Claimed, if the answer has come with the bindings.
func (r Reader) prefetchedClaims(subscription string, after, through int64) (ids []int64, known bool) {
	leases, known := r.prefetchedLeases(subscription, storage.LeaseQuery{})
	acks := r.prefetchedFor(subscription).acks[subscription]
	if !known || after < acks.after || through > acks.through {
		return nil, false
	}
	for _, lease := range leases {
		ids = append(ids, lease.Item)
	}
	for _, ack := range acks.rows {
		ids = append(ids, ack.Item)
	}
	slices.Sort(ids)
	ids = slices.DeleteFunc(ids, func(id int64) bool { return id <= after || id > through })
	return slices.Compact(ids), true
}

// scanPrefetched yields the items of a scan that have come with the bindings, and moves its start
// after them.
func (r Reader) scanPrefetched(scan *storage.Scan, yield func(inbox.Item) (bool, error)) (ended bool, err error) {
	items := r.findPrefetched(func(b *prefetchedBindings) bool {
		return b.items[scan.Queue].after <= scan.After && scan.After < b.items[scan.Queue].through
	}).items[scan.Queue]
	if scan.Descending || scan.After < items.after || scan.After >= items.through {
		return false, nil
	}
	for _, item := range items.rows {
		if item.ID <= scan.After || item.ID > scan.Through || scan.Key != nil && (item.Key == nil || *item.Key != *scan.Key) {
			continue
		}
		if scan.HeadsOnly {
			item.Key, item.Payload = nil, nil
		}
		if more, err := yield(item); err != nil || !more {
			return true, err
		}
		if scan.Limit--; scan.Limit == 0 {
			return true, nil
		}
	}
	scan.After, scan.Limit = items.through, max(scan.Limit, 0)
	return items.through >= scan.Through, nil
}
