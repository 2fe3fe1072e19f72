package inbox

import "github.com/tundish-go/tundish/domain/inbox"

const bindingColumns = `s.name, b.subscriber, b.position, b.next_ms / 1000, b.last_pull,
  b.dropped, b.errors, b.parked, b.last_error, b.judged_after, b.judged_through, b.counts_leases`

func bindingDest(b *inbox.Binding) []any {
	return []any{
		&b.Subscription, &b.Subscriber, &b.Position, &b.NextAt, &b.LastPull,
		&b.Unreported.Dropped, &b.Unreported.Errors, &b.Unreported.Parked, &b.LastError, &b.Judged.After, &b.Judged.Through,
		&b.CountsLeases,
	}
}

// Bound implements [storage.BindingReader].
func (r Reader) Bound(subscription, subscriber string) (inbox.BoundSubscription, bool, error) {
	return firstRow(r.queryBound("WHERE s.name = +? AND b.subscriber = +?", subscription, subscriber))
}

// BoundBy implements [storage.BindingReader].
func (r Reader) BoundBy(subscriber string) ([]inbox.BoundSubscription, error) {
	return r.queryBound("WHERE b.subscriber = +? ORDER BY s.name", subscriber)
}

// queryBound returns the bindings that the SQL clause where selects, each with its subscription.
// For most pulls, this is the only query.
func (r Reader) queryBound(where string, args ...any) (found []inbox.BoundSubscription, err error) {
	var bound inbox.BoundSubscription
	var sub subscriptionRow
	dest := append(append(sub.dest(), &bound.Newest), bindingDest(&bound.Binding)...)
	err = r.tx.Scan("SELECT"+subscriptionColumns+", q.newest_id, "+bindingColumns+`
FROM binding AS b
JOIN subscription AS s ON s.id = b.subscription_id
JOIN queue AS q ON q.id = s.queue_id `+where, args, dest, func() (bool, error) {
		bound.Subscription = sub.parse(r.tx)
		found = append(found, bound)
		return true, nil
	})
	return found, err
}

// Bindings implements [storage.BindingReader].
func (r Reader) Bindings(subscription string) (bindings []inbox.Binding, err error) {
	found, err := r.queryBound("WHERE s.name = +? ORDER BY b.subscriber", subscription)
	if err != nil {
		return nil, err
	}

	for _, bound := range found {
		bindings = append(bindings, bound.Binding)
	}
	return bindings, nil
}

// PutBinding implements [storage.BindingWriter].
func (w Writer) PutBinding(b inbox.Binding) error {
	n, err := w.tx.Exec(`
INSERT INTO binding (subscription_id, subscriber, position, next_ms, last_pull,
  dropped, errors, parked, last_error, judged_after, judged_through, counts_leases)
SELECT id, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ? FROM subscription WHERE name = ?
ON CONFLICT (subscription_id, subscriber) DO UPDATE SET position = excluded.position,
  next_ms = excluded.next_ms, last_pull = excluded.last_pull, dropped = excluded.dropped,
  errors = excluded.errors, parked = excluded.parked, last_error = excluded.last_error,
  judged_after = excluded.judged_after, judged_through = excluded.judged_through, counts_leases = excluded.counts_leases`,
		b.Subscriber, b.Position, toMS(b.NextAt), b.LastPull,
		b.Unreported.Dropped, b.Unreported.Errors, b.Unreported.Parked, b.LastError,
		b.Judged.After, b.Judged.Through, b.CountsLeases, b.Subscription)
	return requireSubscription(n, err, b.Subscription)
}

// RemoveBinding implements [storage.BindingWriter].
func (w Writer) RemoveBinding(subscription, subscriber string) error {
	for _, table := range []string{"shown", "binding"} {
		_, err := w.tx.Exec("DELETE FROM "+table+" WHERE subscription_id = (SELECT id FROM subscription WHERE name = ?) AND subscriber = ?",
			subscription, subscriber)
		if err != nil {
			return err
		}
	}
	return nil
}

// deliveryCounter is a prefix of names in the table counter. The row named deliveryCounter +
// subscriber holds the time of the last delivery to that subscriber.
const deliveryCounter = "delivery:"

// LastDelivery implements [storage.BindingReader].
func (r Reader) LastDelivery(subscriber string) (at int64, err error) {
	_, err = r.tx.Get(&at, "SELECT value / 1000 FROM counter WHERE name = ?", deliveryCounter+subscriber)
	return at, err
}

// NextPull implements [storage.BindingWriter].
func (w Writer) NextPull(subscriber string, at int64) (number int64, err error) {
	_, err = w.tx.Exec(`
INSERT INTO counter (name, value) VALUES ('pull', 1), (?, ?)
ON CONFLICT (name) DO UPDATE SET value = iif(name = 'pull', value + 1, excluded.value)`,
		deliveryCounter+subscriber, toMS(at))
	if err == nil {
		_, err = w.tx.Get(&number, "SELECT value FROM counter WHERE name = 'pull'")
	}
	return number, err
}
