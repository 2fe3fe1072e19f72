package inbox

import (
	"slices"

	"github.com/tundish-go/tundish/adapters/postgres/db"
	"github.com/tundish-go/tundish/domain/inbox"
)

const bindingColumns = `b.subscription, b.subscriber, b.position, b.next_at, b.last_pull,
  b.dropped, b.errors, b.parked, b.last_error, b.judged_after, b.judged_through`

func bindingDest(b *inbox.Binding) []any {
	return []any{
		&b.Subscription, &b.Subscriber, &b.Position, &b.NextAt, &b.LastPull,
		&b.Unreported.Dropped, &b.Unreported.Errors, &b.Unreported.Parked, &b.LastError, &b.Judged.After, &b.Judged.Through,
	}
}

// Bound implements [storage.BindingReader].
func (r Reader) Bound(subscription, subscriber string) (inbox.BoundSubscription, bool, error) {
	return first(r.readers(Lookup{subscription: subscription, subscriber: subscriber}))
}

// BoundBy implements [storage.BindingReader].
func (r Reader) BoundBy(subscriber string) ([]inbox.BoundSubscription, error) {
	return r.readers(Lookup{all: true, subscriber: subscriber})
}

// BoundByBoth implements [storage.BindingPairReader], in at most one round trip.
func (r Reader) BoundByBoth(first, second string) ([]inbox.BoundSubscription, error) {
	r.f.asked = &Lookup{all: true, subscriber: second, earlier: first}
	one := &bindings{lookup: Lookup{all: true, subscriber: first}}
	two := &bindings{lookup: Lookup{all: true, subscriber: second}, earlier: one}
	if b := r.f.bindings; b != nil && !r.t.Changed() && b.lookup == two.lookup && b.earlier != nil && b.earlier.lookup == one.lookup {
		return slices.Concat(b.earlier.found, b.found), nil
	}
	if r.t.Plain() {
		var row boundRow
		var found []inbox.BoundSubscription
		err := r.t.Rows(row.dest(), func() { found = append(found, row.read()) }, allBindings+" WHERE b.subscriber IN ($1, $2)", first, second)
		return found, err
	}
	if err := r.t.Ask(append(one.questions(true), two.questions(true)...)...); err != nil {
		return nil, err
	}
	r.f.bindings = two
	return slices.Concat(one.found, two.found), nil
}

// boundRow receives a binding with its subscription.
type boundRow struct {
	inbox.BoundSubscription
	sub subscriptionRow
}

func (row *boundRow) dest() []any {
	return append(append(row.sub.dest(), bindingDest(&row.Binding)...), &row.Newest)
}

func (row *boundRow) read() inbox.BoundSubscription {
	row.Subscription = row.sub.read()
	return row.BoundSubscription
}

// Bindings implements [storage.BindingReader].
func (r Reader) Bindings(subscription string) ([]inbox.Binding, error) {
	if r.names.lacks(subscription) {
		return nil, nil
	}
	return db.Collect(r.t, bindingDest, "SELECT "+bindingColumns+" FROM binding AS b WHERE b.subscription = $1 ORDER BY b.subscriber", subscription)
}

// PutBinding implements [storage.BindingWriter].
func (w Writer) PutBinding(b inbox.Binding) error {
	return w.t.Call("put_binding",
		b.Subscription, b.Subscriber, b.Position, b.NextAt, b.LastPull,
		b.Unreported.Dropped, b.Unreported.Errors, b.Unreported.Parked, db.Storable(b.LastError), b.Judged.After, b.Judged.Through)
}

// RemoveBinding implements [storage.BindingWriter].
func (w Writer) RemoveBinding(subscription, subscriber string) error {
	return w.t.Later(`
WITH s AS (DELETE FROM shown WHERE subscription = $1 AND subscriber = $2)
DELETE FROM binding WHERE subscription = $1 AND subscriber = $2`, subscription, subscriber)
}

// LastDelivery implements [storage.BindingReader].
func (r Reader) LastDelivery(subscriber string) (int64, error) {
	return r.number("SELECT at FROM delivery WHERE subscriber = $1", subscriber)
}

// NextPull implements [storage.BindingWriter].
func (w Writer) NextPull(subscriber string, at int64) (int64, error) {
	w.f.last.Pull++
	w.f.counted = true
	return w.f.last.Pull, w.t.Call("next_pull", subscriber, at)
}
