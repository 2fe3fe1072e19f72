package inbox

import (
	"math"

	"github.com/tundish-go/tundish/adapters/postgres/db"
	"github.com/tundish-go/tundish/domain/inbox"
)

// facts are what a transaction reads with its opening, and then keeps up to date. They
// answer what most publishes and pulls ask, without a round trip.
type facts struct {
	commits         int64
	last            inbox.Last // the highest numbers that were ever given
	countersChanged bool       // last has changed

	dueAt     int64 // the earliest At of a scheduled message
	madeAt    int64 // the latest MadeAt of a delayed one
	expiresAt int64 // the earliest ExpiresAt of an item

	queues         map[string]queueCounts
	allQueuesKnown bool // there are no other queues

	limits map[string]inbox.State // the held limits of queues; nil if they are not known

	servesWorkers bool // the transaction has stored a lease, or a subscription that grants them
	hasFunctions  bool // those of package unversioned are known to exist

	lastLookup     *Lookup             // the last one
	prefetched     *prefetchedBindings // the last ones that were asked for
	loadedItem     int64               // the one that an ack or the like has asked for; 0 in a pull
	loadedItemAcks []inbox.Ack         // all of that item
}

type queueCounts struct{ kept, newest int64 }

// maxQueues is the number of queues whose counts come with the opening.
const maxQueues = 50

// newFacts reads the result of the function facts. It has a row for each queue, or one row if
// there is none.
func newFacts(rows []db.Row) *facts {
	f := &facts{dueAt: math.MaxInt64, madeAt: math.MinInt64, expiresAt: math.MaxInt64, queues: map[string]queueCounts{}, allQueuesKnown: true}
	if len(rows) == 0 {
		return f
	}
	row := rows[0]
	f.commits = row.Int(0)
	f.last = inbox.Last{Item: row.Int(1), Pull: row.Int(2), Scheduled: row.Int(3)}
	if row[4] != nil {
		f.dueAt = row.Int(4)
	}
	f.madeAt = row.Int(5)
	if row[6] != nil {
		f.expiresAt = row.Int(6)
	}
	f.allQueuesKnown = len(rows) <= maxQueues
	for _, row := range rows {
		if row[7] != nil {
			f.queues[row.Text(7)] = queueCounts{row.Int(8), row.Int(9)}
		}
	}
	return f
}

// queue returns the counts of a queue, if they are known.
func (f *facts) queue(name string) (q queueCounts, known bool) {
	q, known = f.queues[name]
	return q, known || f.allQueuesKnown
}

// recordInserts counts new items of a queue. Newest is the id of the last one.
func (f *facts) recordInserts(queue string, items, newest int64) {
	if q, known := f.queue(queue); known {
		f.queues[queue] = queueCounts{q.kept + items, newest}
	}
}

// invalidateQueue says that the counts of a queue have to be read again.
func (f *facts) invalidateQueue(queue string) {
	delete(f.queues, queue)
	f.allQueuesKnown = false
}

// noneDue reports whether no message of any queue is due.
func (f *facts) noneDue(by inbox.DueBy) bool { return f.dueAt > by.AtMost && f.madeAt <= by.MadeAfter }
