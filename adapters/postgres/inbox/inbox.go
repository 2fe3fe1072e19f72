// Package inbox has the tables of the inbox in PostgreSQL and their SQL.
package inbox

import (
	"context"

	"github.com/tundish-go/tundish/adapters/postgres/db"
	"github.com/tundish-go/tundish/adapters/postgres/internal/unversioned"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/bulk"
	"github.com/tundish-go/tundish/internal/lib/private"
	"github.com/tundish-go/tundish/ports/storage"
)

// Reader reads in one transaction.
type Reader struct {
	bulkOffer
	tx    *db.Tx
	facts *facts
	names *subscriptionNames
}

// Writer is a reader that can also write.
type Writer struct{ Reader }

var (
	_ storage.BindingPairReader = Reader{}
	_ storage.ArchiveReader     = Reader{}
	_ storage.ArchiveWriter     = Writer{}
)

// Reading is the purpose of a transaction that only reads.
func Reading() db.Purpose {
	return db.Purpose{Op: "read", Facts: "SELECT * FROM facts(false)", Plain: factsQuery}
}

// View runs fn on a snapshot. A process that stays often asks the same as before, so that comes
// with the opening. View returns what it has asked for this time.
func View(ctx context.Context, d *db.DB, previous *Lookup, fn func(Reader) error) (asked *Lookup, err error) {
	p := Reading()
	var prefetch openingPrefetch
	p.Ahead = func() []db.Question { return prefetch.repeatLookup(previous) }
	err = d.View(ctx, p, func(t *db.Tx) error {
		r := prefetch.reader(t)
		err := fn(r)
		asked = r.facts.lastLookup
		return err
	})
	return asked, err
}

// Update runs fn in a transaction that writes. A distant server sends with the opening what the
// last [View] has asked for, as a pull asks it again.
func Update(ctx context.Context, d *db.DB, previous *Lookup, cache *LimitsCache, fn func(Writer) error) error {
	p, cached := Writing(), cache.last.Load()
	var prefetch openingPrefetch
	p.Ahead = func() []db.Question {
		if prefetch = (openingPrefetch{}); !d.Distant() && cached.likelyValid() {
			return nil
		}
		if prefetch = (openingPrefetch{limits: map[string]inbox.State{}}); !d.Distant() {
			return []db.Question{limitsQuery(prefetch.limits)}
		}
		prefetch.names = new(subscriptionNames)
		return append(prefetch.repeatLookup(previous), prefetch.names.query(), limitsQuery(prefetch.limits))
	}
	var next *cachedLimits
	var hasFunctions bool
	err := d.Update(ctx, p, func(t *db.Tx) error {
		w := Writer{prefetch.reader(t)}
		next = cached.applyTo(w.facts)
		w.facts.hasFunctions = cache.hasFunctions.Load()
		err := fn(w)
		hasFunctions = w.facts.hasFunctions
		if err == nil && w.facts.servesWorkers && cache.creationDue() {
			err = t.Later(unversioned.CreateIfPossible)
		}
		if t.Changed() { // otherwise the commit is not counted
			next.limits = w.facts.limits
		}
		w.Finish()
		return err
	})
	if err == nil {
		cache.last.Store(next)
	}
	cache.hasFunctions.Store(hasFunctions && err == nil) // after a failure, the schema may be a restored one
	return err
}

// Writing is the purpose of a transaction that writes. The advisory lock lets writers wait
// in turn, and the row of counter is what they lock (PG-2).
func Writing() db.Purpose {
	return db.Purpose{Op: "write to", Writes: true, Lock: db.InboxLock, Facts: "SELECT * FROM facts(true)"}
}

// Commits is the query for the number of commits.
const Commits = "SELECT commits FROM SCHEMA.counter"

// NewReader returns a reader for a transaction.
func NewReader(t *db.Tx) Reader {
	r := Reader{tx: t, facts: newFacts(t.Facts())}
	r.bulkOffer = private.New[bulk.Tx](bulkTx{r})
	return r
}

// NewWriter returns a writer for a transaction. Call Finish before the commit.
func NewWriter(t *db.Tx) Writer { return Writer{NewReader(t)} }

// Finish stores the counters with the commit, if something has changed.
func (w Writer) Finish() {
	if w.tx.Changed() || w.facts.countersChanged {
		w.tx.Finally("finish", w.facts.last.Item, w.facts.last.Pull, w.facts.last.Scheduled)
	}
}

// Version returns a value for the content of the database. If two values are equal, nothing
// was committed between them.
func (r Reader) Version() (any, error) {
	if r.tx.Facts() == nil {
		return nil, nil
	}
	return r.facts.commits, nil
}
