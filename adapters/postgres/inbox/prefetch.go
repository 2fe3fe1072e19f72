package inbox

import (
	"fmt"
	"math"
	"slices"

	"github.com/tundish-go/tundish/adapters/postgres/db"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// stretch has all rows with after < id ≤ through.
type stretch[T any] struct {
	after, through int64
	rows           []T
}

// These are the most items of a queue, and acks or leases of a subscription, that come ahead. The
// server sends one more.
const (
	maxItems  = 8
	maxClaims = 32
)

// add appends a row, or ends the stretch before it.
func (s *stretch[T]) add(id int64, row T, fits bool) {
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

// bindings are those of a lookup, with what a pull or an ack asks next. That comes in the same
// round trip, and holds until the transaction changes something.
type bindings struct {
	lookup Lookup
	found  []inbox.BoundSubscription
	leases map[string][]inbox.Lease // all of a subscription
	acks   map[string]stretch[inbox.Ack]
	items  map[string]stretch[inbox.Item] // by queue

	earlier *bindings // of the lookup before; it has no earlier one itself
}

// holder returns what reads the binding of an item's lease.
func (b *bindings) holder(item int64) []db.Question {
	return b.read(fmt.Sprintf("NULL, NULL, %d", item), false)
}

// questions returns what reads the bindings of the lookup. Without items, it leaves out what only
// pulls need.
func (b *bindings) questions(items bool) []db.Question {
	name := "NULL"
	if !b.lookup.all {
		name = db.Quote(b.lookup.subscription)
	}
	return b.read(name+", "+db.Quote(b.lookup.subscriber), items)
}

// plain returns what reads only the bindings, without functions.
func (b *bindings) plain() []db.Question {
	var bound boundRow
	var name *string
	if !b.lookup.all {
		name = &b.lookup.subscription
	}
	*b = bindings{lookup: b.lookup}
	return []db.Question{{
		SQL: bindingsQuery, Args: []any{name, b.lookup.subscriber}, Dest: bound.dest(), Next: func() { b.found = append(b.found, bound.read()) },
	}}
}

func (b *bindings) read(args string, items bool) []db.Question {
	b.found, b.leases, b.acks, b.items = nil, map[string][]inbox.Lease{}, map[string]stretch[inbox.Ack]{}, map[string]stretch[inbox.Item]{}
	ask := func(query string, dest []any, next func()) db.Question {
		return db.Question{SQL: "SELECT " + query + "(" + args + ")", Dest: dest, Next: next}
	}
	var bound boundRow
	var lease inbox.Lease
	questions := []db.Question{
		ask("* FROM bindings", bound.dest(), func() { b.add(bound.read(), items) }),
		ask("* FROM prefetch_leases", leaseDest(&lease), func() { b.leases[lease.Subscription] = append(b.leases[lease.Subscription], lease) }),
	}
	if !items {
		return questions
	}
	var ack inbox.Ack
	var item inbox.Item
	return append(questions,
		ask("* FROM prefetch_acks", ackDest(&ack), func() {
			s := b.acks[ack.Subscription]
			s.add(ack.Item, ack, len(s.rows) < maxClaims)
			b.acks[ack.Subscription] = s
		}),
		ask(itemColumns+" FROM prefetch_items", itemDest(&item), func() {
			s := b.items[item.Queue]
			s.add(item.ID, item, item.Payload != nil && len(s.rows) < maxItems)
			b.items[item.Queue] = s
		}))
}

// add appends a binding. Without items, nothing comes after its position.
func (b *bindings) add(one inbox.BoundSubscription, items bool) {
	b.found = append(b.found, one)
	name, queue, after := one.Subscription.Name, one.Subscription.Rules.Queue, max(one.Subscription.Scan, one.Binding.Position)
	b.leases[name] = nil
	if !items {
		return
	}
	b.acks[name] = stretch[inbox.Ack]{after: after, through: math.MaxInt64}
	if known, ok := b.items[queue]; ok {
		after = min(after, known.after)
	}
	b.items[queue] = stretch[inbox.Item]{after: after, through: math.MaxInt64}
}

// readers returns the bindings of a lookup.
func (r Reader) readers(lookup Lookup) ([]inbox.BoundSubscription, error) {
	r.f.asked = &lookup
	if known := r.known(func(b *bindings) bool { return b.lookup == lookup }); known.lookup == lookup {
		return slices.Clone(known.found), nil
	}
	b := &bindings{lookup: lookup}
	questions := b.questions(r.f.item == 0)
	if r.t.Plain() {
		questions = b.plain()
	}
	if err := r.t.Ask(questions...); err != nil {
		return nil, err
	}
	if b.earlier = r.f.bindings; b.earlier != nil {
		b.earlier.earlier = nil
	}
	r.f.bindings = b
	return slices.Clone(b.found), nil
}

// known returns what has come with the last lookup that fits, or nothing if it may have changed.
func (r Reader) known(fits func(*bindings) bool) *bindings {
	for b := r.f.bindings; b != nil && !r.t.Changed(); b = b.earlier {
		if fits(b) {
			return b
		}
	}
	return &bindings{}
}

func (r Reader) knownOf(subscription string) *bindings {
	return r.known(func(b *bindings) bool { _, ok := b.leases[subscription]; return ok })
}

// Item implements [storage.ItemReader]. Whoever changes something about an item asks for its
// acks next, and for a binding: usually that of its lease.
func (w Writer) Item(id int64) (item inbox.Item, found bool, err error) {
	if w.t.Changed() {
		return w.Reader.Item(id)
	}
	var ack inbox.Ack
	w.f.item, w.f.itsAcks = id, nil
	b := &bindings{}
	err = w.t.Ask(append(b.holder(id),
		db.Question{SQL: "SELECT " + itemColumns + " FROM one_item($1)", Args: []any{id}, Dest: itemDest(&item), Next: func() { found = true }},
		db.Question{SQL: "SELECT * FROM acks_of($1)", Args: []any{id}, Dest: ackDest(&ack), Next: func() { w.f.itsAcks = append(w.f.itsAcks, ack) }},
	)...)
	if len(b.found) == 1 {
		b.lookup = Lookup{subscription: b.found[0].Subscription.Name, subscriber: b.found[0].Binding.Subscriber}
		w.f.bindings = b
	}
	return item, found, err
}

// knownLeases returns the leases that a query selects, if they have come with the bindings.
func (r Reader) knownLeases(subscription string, query storage.LeaseQuery) (found []inbox.Lease, known bool) {
	all, known := r.knownOf(subscription).leases[subscription]
	if !known || len(all) > maxClaims {
		return nil, false
	}
	for _, lease := range all {
		if query.Selects(lease) {
			found = append(found, lease)
		}
	}
	return found, true
}

// knownAck returns the ack of an item, if it is known whether there is one.
func (r Reader) knownAck(subscription string, item int64) (ack inbox.Ack, found, known bool) {
	acks := r.knownOf(subscription).acks[subscription]
	switch {
	case item == r.f.item && !r.t.Changed():
		acks.rows = r.f.itsAcks
	case item <= acks.after || item > acks.through:
		return ack, false, false
	}
	i := slices.IndexFunc(acks.rows, func(a inbox.Ack) bool { return a.Item == item && a.Subscription == subscription })
	if i < 0 {
		return ack, false, true
	}
	return acks.rows[i], true, true
}

// knownClaims is Claimed, if the answer has come with the bindings.
func (r Reader) knownClaims(subscription string, after, through int64) (ids []int64, known bool) {
	leases, known := r.knownLeases(subscription, storage.LeaseQuery{})
	acks := r.knownOf(subscription).acks[subscription]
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

// scanKnown yields the items of a scan that have come with the bindings, and moves its start
// after them.
func (r Reader) scanKnown(scan *storage.Scan, yield func(inbox.Item) (bool, error)) (ended bool, err error) {
	items := r.known(func(b *bindings) bool {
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
