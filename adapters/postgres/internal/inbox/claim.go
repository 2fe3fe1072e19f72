package inbox

import (
	"math"
	"slices"

	"github.com/tundish-go/tundish/adapters/postgres/internal/db"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Ack implements [storage.AckReader].
func (r Reader) Ack(subscription string, item int64) (inbox.Ack, bool, error) {
	if ack, found, known := r.prefetchedAck(subscription, item); known {
		return ack, found, nil
	}
	if err := r.prefetchAcks(subscription, item); err != nil {
		return inbox.Ack{}, false, err
	}
	if ack, found, known := r.prefetchedAck(subscription, item); known {
		return ack, found, nil
	}
	return firstRow(r.acks("WHERE subscription = $1 AND item = $2", subscription, item))
}

// acksPerRefill is how many acks prefetchAcks reads at once.
const acksPerRefill = 500

// prefetchAcks refills the cache of a subscription's acks if item lies beyond the cached range. It
// replaces the cached acks with the next acksPerRefill, starting at item. A pull checks the ack of
// each item that it delivers, possibly under the write lock, so a round trip for each would be too
// slow.
func (r Reader) prefetchAcks(subscription string, item int64) error {
	known := r.prefetchedFor(subscription).acks
	if earlier, ok := known[subscription]; !ok || item <= earlier.through {
		return nil
	}
	var ack inbox.Ack
	next := rowRange[inbox.Ack]{after: item - 1, through: math.MaxInt64}
	err := r.tx.Rows(ackDest(&ack), func() { next.add(ack.Item, ack, len(next.rows) < acksPerRefill) },
		"SELECT "+ackColumns+" FROM ack WHERE subscription = ANY(ARRAY[$1::text]) AND item >= $2 ORDER BY subscription, item"+hiddenLimit("$3"),
		subscription, item, acksPerRefill+1)
	known[subscription] = next
	return err
}

// Acks implements [storage.AckReader].
func (r Reader) Acks(items []int64) ([]inbox.Ack, error) {
	return r.acks("WHERE item = ANY($1)", items)
}

const ackColumns = "subscription, item, owner, at, note"

func ackDest(a *inbox.Ack) []any { return []any{&a.Subscription, &a.Item, &a.Owner, &a.At, &a.Note} }

func (r Reader) acks(where string, args ...any) ([]inbox.Ack, error) {
	return db.Collect(r.tx, ackDest, "SELECT "+ackColumns+" FROM ack "+where+" ORDER BY item, subscription", args...)
}

// Claimed implements [storage.AckReader].
func (r Reader) Claimed(subscription string, after, through int64) ([]int64, error) {
	if through == 0 {
		through = math.MaxInt64
	}
	if ids, known := r.prefetchedClaims(subscription, after, through); known {
		return ids, nil
	}

	const inRange = " WHERE subscription = ANY(ARRAY[$1::text]) AND item > $2 AND item <= $3 ORDER BY subscription, item"
	ids, err := r.queryIDsByIndex("(SELECT item FROM ack"+inRange+") UNION ALL (SELECT item FROM lease"+inRange+")", subscription, after, through)
	if err != nil {
		return nil, err
	}
	return slices.Compact(ids), nil
}

// CountShown implements [storage.AckReader].
func (r Reader) CountShown(subscription, subscriber string) (int64, error) {
	return r.queryNumber("SELECT count(*) FROM shown WHERE subscription = $1 AND subscriber = $2", subscription, subscriber)
}

// ShownTo implements [storage.AckReader].
func (r Reader) ShownTo(subscription, subscriber string, through int64) ([]int64, error) {
	return r.queryIDs("SELECT item FROM shown WHERE subscription = $1 AND subscriber = $2 AND item <= $3 ORDER BY item",
		subscription, subscriber, through)
}

func (w Writer) putAck(a inbox.Ack) error {
	return w.tx.Call("tundish_put_ack", a.Subscription, a.Item, a.Owner, a.At, a.Note)
}

// MarkShown implements [storage.ClaimWriter].
func (w Writer) MarkShown(subscription, subscriber string, items []int64) error {
	if len(items) == 0 {
		return nil
	}
	return w.tx.Call("tundish_mark_shown", subscription, subscriber, items)
}

// Unmark implements [storage.ClaimWriter].
func (w Writer) Unmark(subscription, subscriber string, after int64) error {
	return w.tx.Later("DELETE FROM shown WHERE subscription = $1 AND subscriber = $2 AND item > $3", subscription, subscriber, after)
}
