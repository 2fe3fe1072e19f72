package inbox

import (
	"context"
	"fmt"
	"strings"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports"
	"github.com/tundish-go/tundish/ports/storage"
)

// Upgrade012 moves all data from the tables of tundish 0.1.2 into those of the latest schema, and drops the
// old tables. If expressions is nil, every filter matches (STO-6).
func Upgrade012(ctx context.Context, t Tx, expressions ports.Expressions) error {
	if err := execAll(t, fillSQL()); err != nil {
		return err
	}
	w := NewWriter(t)
	subs, err := w.Subscriptions()
	if err != nil {
		return err
	}
	for _, sub := range subs {
		if err := w.upgradeRules(ctx, sub, expressions); err != nil {
			return err
		}
	}
	return execAll(t, dropSQL)
}

func execAll(t Tx, script string) error {
	for statement := range strings.SplitSeq(script, ";") {
		if _, err := t.Exec(statement); err != nil {
			return err
		}
	}
	return nil
}

// secondsToMillisSQL returns the SQL that converts a column of the old schema from seconds to
// milliseconds, with the same limits as toMS.
func secondsToMillisSQL(column string) string {
	return fmt.Sprintf("MAX(%d, MIN(CAST(%s AS INTEGER), %d)) * 1000", int64(-maxSeconds), column, int64(maxSeconds))
}

// fillSQL returns the script that copies the old tables into the new ones, except for data that
// depends on a subscription's rules. The old tables were not STRICT, so values are cast. Acks and
// leases of removed items are skipped.
func fillSQL() string {
	return `
INSERT INTO queue (name) SELECT queue FROM items UNION SELECT queue FROM subscriptions ORDER BY 1;

INSERT INTO item (id, queue_id, seq, created_ms, key, payload)
SELECT i.id, q.id, ROW_NUMBER() OVER (PARTITION BY q.id ORDER BY i.id), ` + secondsToMillisSQL("i.created_at") + `,
  CAST(i.key AS TEXT), CAST(i.payload AS TEXT)
FROM items AS i JOIN queue AS q ON q.name = i.queue ORDER BY i.id;

UPDATE queue SET
  kept = (SELECT COUNT(*) FROM item WHERE queue_id = queue.id),
  newest_id = (SELECT COALESCE(MAX(item.id), 0) FROM item WHERE queue_id = queue.id);
UPDATE queue SET next_seq = kept + 1;

DELETE FROM sqlite_sequence WHERE name = 'item';
INSERT INTO sqlite_sequence (name, seq) SELECT 'item', seq FROM sqlite_sequence WHERE name = 'items';

INSERT INTO subscription (name, queue_id, rules, scan, dropped, errors, parked, last_error)
SELECT s.name, q.id, s.rules, s.scan, s.dropped, s.errors, s.parked, COALESCE(s.last_error, '')
FROM subscriptions AS s JOIN queue AS q ON q.name = s.queue;

INSERT INTO binding (subscription_id, subscriber, position, next_ms, dropped, errors, last_error)
SELECT s.id, b.Subscriber, b.Cursor, ` + secondsToMillisSQL("b.next_at") + `, b.dropped, b.errors, COALESCE(b.last_error, '')
FROM subscribers AS b JOIN subscription AS s ON s.name = b.subscription;

INSERT INTO ack (subscription_id, item_id, owner, at_ms)
SELECT s.id, a.item, a.owner, ` + secondsToMillisSQL("a.acked_at") + `
FROM acks AS a JOIN subscription AS s ON s.name = a.subscription JOIN item AS i ON i.id = a.item;

INSERT INTO lease (subscription_id, item_id, owner, granted_ms, until_ms, attempts, parked)
SELECT s.id, l.item, l.owner, 0, ` + secondsToMillisSQL("l.expires_at") + `, l.attempts, l.parked <> 0
FROM leases AS l JOIN subscription AS s ON s.name = l.subscription JOIN item AS i ON i.id = l.item`
}

// dropSQL deletes the old tables, children first.
const dropSQL = `
DROP TABLE leases;
DROP TABLE acks;
DROP TABLE subscribers;
DROP TABLE subscriptions;
DROP TABLE items`

// upgradeRules fills in two facts about a subscription that tundish 0.1.2 did not store, but
// computed from the rules: when each lease was granted, and which items were shown to each binding.
func (w Writer) upgradeRules(ctx context.Context, sub inbox.Subscription, expressions ports.Expressions) error {
	length := int64(inbox.DefaultLease)
	if sub.Broken == "" {
		length = sub.Rules.Lease
	}
	_, err := w.tx.Exec(`
UPDATE lease SET granted_ms = until_ms - ? WHERE subscription_id = (SELECT id FROM subscription WHERE name = ?)`,
		toMS(length), sub.Name)
	if err != nil {
		return err
	}

	tracksShown := sub.Broken == "" && sub.Rules.Share == inbox.All && sub.Rules.Consume == inbox.OnAck
	if !tracksShown {
		return nil
	}
	return w.upgradeShown(ctx, sub, oldFilter(sub.Rules.Filter, expressions))
}

// upgradeShown records as shown the items that tundish 0.1.2 counted as unacked. Those are the
// items between a binding's start and its position that match the filter and have no ack in the
// subscription.
func (w Writer) upgradeShown(ctx context.Context, sub inbox.Subscription, match func(context.Context, inbox.Item) bool) error {
	var bindings []struct {
		Subscriber     string
		Origin, Cursor int64
	}
	err := w.tx.Select(&bindings, "SELECT subscriber, origin, cursor FROM subscribers WHERE subscription = ?", sub.Name)
	if err != nil {
		return err
	}

	for _, b := range bindings {
		if b.Cursor <= 0 {
			continue // nothing was read, and Through: 0 would scan the whole queue
		}

		var shown []int64
		scan := storage.Scan{Queue: sub.Rules.Queue, After: b.Origin, Through: b.Cursor}
		err := w.Scan(scan, func(item inbox.Item) (bool, error) {
			_, acked, err := w.Ack(sub.Name, item.ID)
			if err == nil && !acked && match(ctx, item) {
				shown = append(shown, item.ID)
			}
			return true, err
		})
		if err != nil {
			return err
		}

		if err := w.MarkShown(sub.Name, b.Subscriber, shown); err != nil {
			return err
		}
	}
	return nil
}

// oldFilter returns a function that evaluates the filter text on an item, as of the time of its
// publish. If the filter fails, the item does not match.
func oldFilter(text string, expressions ports.Expressions) func(context.Context, inbox.Item) bool {
	if text == "" || expressions == nil {
		return func(context.Context, inbox.Item) bool { return true }
	}
	matcher, err := expressions.Filter(text)
	if err != nil {
		return func(context.Context, inbox.Item) bool { return false }
	}
	return func(ctx context.Context, item inbox.Item) bool {
		ok, err := matcher.Match(ctx, ports.Document{
			ID: item.ID, Queue: item.Queue, Key: item.Key, Payload: item.Payload,
			CreatedAt: item.CreatedAt, Now: item.CreatedAt,
		})
		return err == nil && ok
	}
}
