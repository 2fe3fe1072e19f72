package inbox

import (
	"math"

	"github.com/tundish-go/tundish/adapters/postgres/db"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Ack implements [storage.AckReader].
func (r Reader) Ack(subscription string, item int64) (inbox.Ack, bool, error) {
	if ack, found, known := r.knownAck(subscription, item); known {
		return ack, found, nil
	}
	return first(r.acks("WHERE subscription = $1 AND item = $2", subscription, item))
}

// Acks implements [storage.AckReader].
func (r Reader) Acks(items []int64) ([]inbox.Ack, error) {
	return r.acks("WHERE item = ANY($1) AND item <> 0", items) // states have item 0
}

func ackDest(a *inbox.Ack) []any { return []any{&a.Subscription, &a.Item, &a.Owner, &a.At, &a.Note} }

func (r Reader) acks(where string, args ...any) ([]inbox.Ack, error) {
	return db.Collect(r.t, ackDest, "SELECT subscription, item, owner, at, note FROM ack "+where+" ORDER BY item, subscription", args...)
}

// Claimed implements [storage.AckReader].
func (r Reader) Claimed(subscription string, after, through int64) ([]int64, error) {
	if through == 0 {
		through = math.MaxInt64
	}
	if ids, known := r.knownClaims(subscription, after, through); known {
		return ids, nil
	}
	return r.ids(`
SELECT item FROM ack WHERE subscription = $1 AND item > $2 AND item <= $3
UNION SELECT item FROM lease WHERE subscription = $1 AND item > $2 AND item <= $3 ORDER BY item`, subscription, after, through)
}

// CountShown implements [storage.AckReader].
func (r Reader) CountShown(subscription, subscriber string) (int64, error) {
	return r.number("SELECT count(*) FROM shown WHERE subscription = $1 AND subscriber = $2", subscription, subscriber)
}

// ShownTo implements [storage.AckReader].
func (r Reader) ShownTo(subscription, subscriber string, through int64) ([]int64, error) {
	return r.ids("SELECT item FROM shown WHERE subscription = $1 AND subscriber = $2 AND item <= $3 ORDER BY item",
		subscription, subscriber, through)
}

// PutAck implements [storage.ClaimWriter].
func (w Writer) PutAck(a inbox.Ack) error {
	return w.t.Call("put_ack", a.Subscription, a.Item, a.Owner, a.At, a.Note)
}

// MarkShown implements [storage.ClaimWriter].
func (w Writer) MarkShown(subscription, subscriber string, items []int64) error {
	if len(items) == 0 {
		return nil
	}
	return w.t.Call("mark_shown",
		subscription, subscriber, items)
}

// Unmark implements [storage.ClaimWriter].
func (w Writer) Unmark(subscription, subscriber string, after int64) error {
	return w.t.Later("DELETE FROM shown WHERE subscription = $1 AND subscriber = $2 AND item > $3", subscription, subscriber, after)
}
