package inbox

import (
	"math"

	"github.com/tundish-go/tundish/adapters/postgres/internal/db"
	"github.com/tundish-go/tundish/domain/inbox"
)

// facts caches what a transaction has read in its first round trip or has prefetched since. The
// transaction's own writes keep the cache up to date. Most reads of a publish or pull are served
// from it, without a round trip.
type facts struct {
	commits         int64
	last            inbox.Last // the highest item id, pull number and scheduled number ever issued
	countersChanged bool       // last must be stored with the commit

	earliestDue    int64 // the earliest At of a scheduled message; MaxInt64 if there is none
	latestMade     int64 // the latest MadeAt of a delayed message; MinInt64 if there is none
	earliestExpiry int64 // the earliest ExpiresAt of an item; MaxInt64 if there is none

	queues         map[string]queueCounts
	allQueuesKnown bool // a queue that is not in queues is empty

	// limits holds the retention limits that the database remembers for each queue, by the name of
	// the state that stores them. It is nil if they are unknown.
	limits map[string]inbox.State

	hasLines bool // the schema has the objects for order by key

	lastLookup     *Lookup             // the most recent request for bindings
	prefetched     *prefetchedBindings // the bindings that were read last
	loadedItem     int64               // the id that Writer.Item has read, as an ack does; 0 in a pull
	loadedItemAcks []inbox.Ack         // all acks of loadedItem
}

// queueCounts holds the number of items in a queue, and the id of the newest.
type queueCounts struct{ kept, newest int64 }

// maxQueues is the number of queues whose counts are read in a transaction's first round trip.
// tundish_facts reads one more, to show whether there are others.
const maxQueues = 50

// plainFacts selects the same as the SQL function tundish_facts, for a transaction that calls no functions.
const plainFacts = `
SELECT c.commits, c.item, c.pull, c.scheduled,
  (SELECT at FROM scheduled ORDER BY at LIMIT 1),
  (SELECT made FROM scheduled WHERE delayed ORDER BY made DESC LIMIT 1),
  (SELECT expires FROM item WHERE expires IS NOT NULL ORDER BY expires LIMIT 1),
  q.name, q.kept, q.newest
FROM counter AS c LEFT JOIN (
  SELECT name, kept, newest FROM (SELECT * FROM queue ORDER BY name LIMIT 1000) AS found ORDER BY newest DESC LIMIT 50 /* maxQueues */ + 1) AS q ON true
WHERE c.one`

// These are the columns of tundish_facts.
const (
	commitsColumn = iota
	lastItemColumn
	lastPullColumn
	lastScheduledColumn
	earliestDueColumn
	latestMadeColumn
	earliestExpiryColumn
	queueNameColumn
	queueKeptColumn
	queueNewestColumn
)

// newFacts parses the rows of tundish_facts. There is a row for each queue, or a single row without a
// queue if there is none. Without any rows, the inbox does not exist.
func newFacts(rows []db.Row) *facts {
	f := &facts{earliestDue: math.MaxInt64, latestMade: math.MinInt64, earliestExpiry: math.MaxInt64, queues: map[string]queueCounts{}, allQueuesKnown: true}
	if len(rows) == 0 {
		return f
	}

	row := rows[0]
	f.commits = row.Int(commitsColumn)
	f.last = inbox.Last{Item: row.Int(lastItemColumn), Pull: row.Int(lastPullColumn), Scheduled: row.Int(lastScheduledColumn)}
	if row[earliestDueColumn] != nil {
		f.earliestDue = row.Int(earliestDueColumn)
	}
	f.latestMade = row.Int(latestMadeColumn) // MinInt64 for NULL
	if row[earliestExpiryColumn] != nil {
		f.earliestExpiry = row.Int(earliestExpiryColumn)
	}

	f.allQueuesKnown = len(rows) <= maxQueues
	for _, row := range rows {
		if row[queueNameColumn] != nil {
			f.queues[row.Text(queueNameColumn)] = queueCounts{row.Int(queueKeptColumn), row.Int(queueNewestColumn)}
		}
	}
	return f
}

// queue returns the counts of a queue. If known is false, the caller must query them.
func (f *facts) queue(name string) (q queueCounts, known bool) {
	q, known = f.queues[name]
	return q, known || f.allQueuesKnown
}

// recordInserts updates the cached counts of a queue after an insert. newest is the id of the last
// new item.
func (f *facts) recordInserts(queue string, items, newest int64) {
	if q, known := f.queue(queue); known {
		f.queues[queue] = queueCounts{q.kept + items, newest}
	}
}

// invalidateQueue drops the cached counts of a queue, so that they are queried again.
func (f *facts) invalidateQueue(queue string) {
	delete(f.queues, queue)
	f.allQueuesKnown = false
}

// noneDue reports whether it is certain that no scheduled message of any queue is due.
func (f *facts) noneDue(by inbox.DueBy) bool {
	return f.earliestDue > by.AtMost && f.latestMade <= by.MadeAfter
}
