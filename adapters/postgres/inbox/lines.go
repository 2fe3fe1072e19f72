package inbox

import (
	"github.com/tundish-go/tundish/adapters/postgres/db"
	"github.com/tundish-go/tundish/adapters/postgres/internal/unversioned"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/domain/lines"
)

// In the statements of this file, the first parameter is the name of the subscription.
const waitingLeases = "lease AS l WHERE subscription = $1 AND NOT parked AND until = " + noEnd

// claimOn selects columns of the subscription's row for an item, from the table lease, ack or line. It searches by the
// item, whatever the statistics say.
func claimOn(columns, table, item string) string {
	return "(SELECT " + columns + " FROM " + table + " WHERE item = ANY(ARRAY[" + item + "]) AND (subscription = $1) IS TRUE ORDER BY item LIMIT 1)"
}

// firstInLine selects the item that lines.First returns for a key.
func firstInLine(key string) string {
	return "(SELECT item FROM line WHERE subscription = $1 AND key = " + key + " ORDER BY waits, item LIMIT 1)"
}

// HasLines implements [private.Lines].
func (b bulkTx) HasLines() bool { return b.r.facts.hasLines }

// CreateLines implements [private.Lines].
func (b bulkTx) CreateLines() error {
	if b.HasLines() {
		return nil
	}

	var owner, clashes string
	var isOwner bool
	_, err := b.r.tx.Row([]any{&owner, &isOwner, &clashes},
		"SELECT relowner::regrole::text, pg_has_role(relowner, 'USAGE'), "+unversioned.LineClashes()+" FROM pg_class WHERE oid = 'lease'::regclass")
	if err != nil {
		return err
	}

	if clashes != "" {
		return &domain.Error{Code: domain.Foreign, Text: "order by key needs the name of " + clashes + ", which tundish has not created", Remedy: unversioned.ClashRemedy}
	}
	if !isOwner {
		return &domain.Error{
			Code: domain.Denied, Text: "the first use of order by key adds a table, which only the owner of the inbox can do",
			Remedy: "run tundish subscribe with --order-by-key once as the role " + owner,
		}
	}

	b.r.facts.hasLines = true
	return b.r.tx.Later(linesSchema)
}

// JobsFrom implements [private.Lines].
func (b bulkTx) JobsFrom(subscription, queue string, first int64, limit int) ([]lines.Job, error) {
	return b.queryJobs("queue = $2 AND id >= $3 ORDER BY id"+hiddenLimit("$4"), subscription, queue, first, limit)
}

// JobsOf implements [private.Lines].
func (b bulkTx) JobsOf(subscription string, items []int64) ([]lines.Job, error) {
	return b.queryJobs("id = ANY($2) ORDER BY id", subscription, items)
}

func (b bulkTx) queryJobs(where string, args ...any) ([]lines.Job, error) {
	return db.Collect(b.r.tx, func(job *lines.Job) []any { return []any{&job.Item, &job.Key, &job.Holder} },
		"SELECT id, key, COALESCE("+firstInLine("i.key")+", 0) FROM (SELECT id, key FROM item WHERE "+where+") AS i ORDER BY id", args...)
}

// CountWaiting implements [private.Lines].
func (b bulkTx) CountWaiting(subscription string) (count, lowest int64, err error) {
	return b.countWaiting(subscription, "")
}

// CountStuck implements [private.Lines].
func (b bulkTx) CountStuck(subscription string) (count, lowest int64, err error) {
	first := firstInLine(claimOn("key", "line", "l.item"))
	return b.countWaiting(subscription, " AND "+claimOn("until <> "+noEnd, "lease", first)+" IS NOT TRUE")
}

func (b bulkTx) countWaiting(subscription, condition string) (count, lowest int64, err error) {
	_, err = b.r.tx.Row([]any{&count, &lowest}, "SELECT count(*), COALESCE(min(item), 0) FROM "+waitingLeases+condition, subscription)
	return count, lowest, err
}

// lostJobs returns a table with a WHERE clause, for the rows of line that have no lease.
func lostJobs() string {
	return "line AS l WHERE subscription = $1 AND " + claimOn("true", "lease", "l.item") + " IS NULL"
}

// CountLost implements [private.Lines].
func (b bulkTx) CountLost(subscription string) (count, lowest int64, err error) {
	_, err = b.r.tx.Row([]any{&count, &lowest}, "SELECT count(*), COALESCE(min(item), 0) FROM "+lostJobs(), subscription)
	return count, lowest, err
}

// CountBehind implements [private.Lines].
func (b bulkTx) CountBehind(subscription string, items []int64) (int64, error) {
	return b.r.queryNumber(`
SELECT COALESCE(sum((SELECT count(*) FROM line WHERE subscription = $1 AND key = i.key AND waits)), 0)::bigint
FROM (SELECT DISTINCT key FROM item WHERE id = ANY($2)) AS i`, subscription, items)
}

// OutsideLines implements [private.Lines].
func (b bulkTx) OutsideLines(subscription string, after int64, limit int) ([]int64, error) {
	return b.r.queryIDs(`
SELECT item FROM (SELECT item FROM lease WHERE subscription = $1 AND item > $2 ORDER BY item OFFSET 0) AS l
WHERE CASE WHEN `+claimOn("true", "line", "l.item")+` THEN false ELSE (SELECT key IS NOT NULL FROM item WHERE id = l.item) END
ORDER BY item`+hiddenLimit("$3"), subscription, after, limit)
}

// JoinLines implements [private.Lines].
func (b bulkTx) JoinLines(subscription string, items []int64) error {
	return b.r.tx.Later("INSERT INTO line SELECT id, $1::text, "+claimOn("until = "+noEnd, "lease", "id")+", key FROM item AS i WHERE id = ANY($2)",
		subscription, items)
}

// LeaveLines implements [private.Lines].
func (b bulkTx) LeaveLines(subscription string, limit int) ([]int64, error) {
	waiting := "SELECT item FROM lease WHERE subscription = $1 AND NOT parked AND until >= " + noEnd + " ORDER BY until DESC, item DESC" + hiddenLimit("$2")
	lost := "SELECT item FROM " + lostJobs() + " AND " + claimOn("true", "ack", "l.item") + " IS NULL AND (SELECT true FROM item WHERE id = l.item)"
	items, err := b.r.queryIDs("("+waiting+") UNION ALL "+lost+hiddenLimit("$2"), subscription, limit)
	switch {
	case err != nil:
		return nil, err
	case len(items) < limit:
		return items, b.r.tx.Later("DELETE FROM line WHERE subscription = $1", subscription)
	}
	return items, b.r.tx.Later("DELETE FROM line WHERE ctid = ANY(ARRAY(SELECT "+claimOn("ctid", "line", "id")+" FROM unnest($2::bigint[]) AS id))",
		subscription, items)
}
