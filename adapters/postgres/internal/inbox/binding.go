package inbox

import (
	"slices"

	"github.com/tundish-go/tundish/adapters/postgres/internal/db"
	"github.com/tundish-go/tundish/domain/inbox"
)

const bindingColumns = `b.subscription, b.subscriber, b.position, b.next_at, b.last_pull,
  b.dropped, b.errors, b.parked, b.last_error, b.judged_after, b.judged_through, b.counts_leases`

// boundColumns are the results of the SQL function tundish_bindings that a [boundRow] receives. Queries name them, so
// that a later schema can add one.
const boundColumns = `name, queue, rules, paused, scan, dropped, errors, parked, last_error,
  subscription, subscriber, position, next_at, last_pull, b_dropped, b_errors, b_parked, b_last_error, judged_after, judged_through,
  counts_leases, newest`

// allBindings selects the same columns without that function.
const allBindings = `
SELECT ` + subscriptionColumns + `, ` + bindingColumns + `,
  COALESCE((SELECT q.newest FROM queue AS q WHERE q.name = s.queue), 0)
FROM binding AS b JOIN subscription AS s ON s.name = b.subscription`

func bindingDest(b *inbox.Binding) []any {
	return []any{
		&b.Subscription, &b.Subscriber, &b.Position, &b.NextAt, &b.LastPull,
		&b.Unreported.Dropped, &b.Unreported.Errors, &b.Unreported.Parked, &b.LastError, &b.Judged.After, &b.Judged.Through,
		&b.CountsLeases,
	}
}

// Bound implements [storage.BindingReader].
func (r Reader) Bound(subscription, subscriber string) (inbox.BoundSubscription, bool, error) {
	return firstRow(r.lookUpBindings(Lookup{subscription: subscription, subscriber: subscriber}))
}

// BoundBy implements [storage.BindingReader].
func (r Reader) BoundBy(subscriber string) ([]inbox.BoundSubscription, error) {
	return r.lookUpBindings(Lookup{all: true, subscriber: subscriber})
}

// BoundByBoth implements [storage.Remote], in at most one round trip.
func (r Reader) BoundByBoth(first, second string) ([]inbox.BoundSubscription, error) {
	r.facts.lastLookup = &Lookup{all: true, subscriber: second, firstSubscriber: first}
	ofFirst := &prefetchedBindings{lookup: Lookup{all: true, subscriber: first}}
	ofSecond := &prefetchedBindings{lookup: Lookup{all: true, subscriber: second}, earlier: ofFirst}

	cached := r.facts.prefetched
	havePair := cached != nil && cached.earlier != nil && !r.tx.Changed()
	if havePair && cached.lookup == ofSecond.lookup && cached.earlier.lookup == ofFirst.lookup {
		return slices.Concat(cached.earlier.found, cached.found), nil
	}

	if r.tx.Plain() {
		var row boundRow
		var found []inbox.BoundSubscription
		err := r.tx.Rows(row.dest(), func() { found = append(found, row.parse()) }, allBindings+" WHERE b.subscriber IN ($1, $2)", first, second)
		return found, err
	}
	const withItems = true
	if err := r.tx.Ask(append(ofFirst.queries(withItems), ofSecond.queries(withItems)...)...); err != nil {
		return nil, err
	}
	r.facts.prefetched = ofSecond
	return slices.Concat(ofFirst.found, ofSecond.found), nil
}

// boundRow receives a binding with its subscription.
type boundRow struct {
	inbox.BoundSubscription
	sub subscriptionRow
}

func (row *boundRow) dest() []any {
	return append(append(row.sub.dest(), bindingDest(&row.Binding)...), &row.Newest)
}

func (row *boundRow) parse() inbox.BoundSubscription {
	row.Subscription = row.sub.parse()
	return row.BoundSubscription
}

// Bindings implements [storage.BindingReader].
func (r Reader) Bindings(subscription string) ([]inbox.Binding, error) {
	if r.names.knownAbsent(subscription) {
		return nil, nil
	}
	return db.Collect(r.tx, bindingDest, "SELECT "+bindingColumns+" FROM binding AS b WHERE b.subscription = $1 ORDER BY b.subscriber", subscription)
}

// PutBinding implements [storage.BindingWriter].
func (w Writer) PutBinding(b inbox.Binding) error {
	return w.tx.Call("tundish_put_binding",
		b.Subscription, b.Subscriber, b.Position, b.NextAt, b.LastPull,
		b.Unreported.Dropped, b.Unreported.Errors, b.Unreported.Parked, db.Storable(b.LastError), b.Judged.After, b.Judged.Through,
		b.CountsLeases)
}

// RemoveBinding implements [storage.BindingWriter].
func (w Writer) RemoveBinding(subscription, subscriber string) error {
	return w.tx.Later(`
WITH s AS (DELETE FROM shown WHERE subscription = $1 AND subscriber = $2)
DELETE FROM binding WHERE subscription = $1 AND subscriber = $2`, subscription, subscriber)
}

// LastDelivery implements [storage.BindingReader].
func (r Reader) LastDelivery(subscriber string) (int64, error) {
	return r.queryNumber("SELECT at FROM delivery WHERE subscriber = $1", subscriber)
}

// NextPull implements [storage.BindingWriter].
func (w Writer) NextPull(subscriber string, at int64) (int64, error) {
	w.facts.last.Pull++
	w.facts.countersChanged = true
	return w.facts.last.Pull, w.tx.Call("tundish_next_pull", subscriber, at)
}
