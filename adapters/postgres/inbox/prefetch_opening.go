package inbox

import (
	"fmt"

	"github.com/tundish-go/tundish/adapters/postgres/db"
	"github.com/tundish-go/tundish/domain/inbox"
)

// openingPrefetch receives the rows that are read in a transaction's first round trip because they
// will probably be needed. Each field is nil if its rows were not requested.
type openingPrefetch struct {
	bindings *prefetchedBindings
	names    *subscriptionNames
	limits   map[string]inbox.State

	hasReadFunctions bool // see unversioned.ReadSuffix
}

// writerQueries resets p, and returns the extra queries for the first round trip of a write
// transaction. If the server is nearby, they read only the queues' remembered limits, and there are
// none if the cached limits are likely to be valid. If the server is distant, they read everything
// that may save a later round trip.
func (p *openingPrefetch) writerQueries(distant bool, cached *cachedLimits, previous *Lookup) []db.Question {
	*p = openingPrefetch{}
	if !distant && cached.likelyValid() {
		return nil
	}
	p.limits = map[string]inbox.State{}
	if !distant {
		return []db.Question{limitsQuery(p.limits)}
	}
	p.names = new(subscriptionNames)
	return append(p.repeatLookup(previous), p.names.query(), limitsQuery(p.limits))
}

// repeatLookup returns the queries that repeat the lookup of an earlier transaction. previous may
// be nil.
func (p *openingPrefetch) repeatLookup(previous *Lookup) (queries []db.Question) {
	if previous == nil {
		return nil
	}
	p.bindings = &prefetchedBindings{lookup: *previous, hasReadFunctions: p.hasReadFunctions}
	p.bindings.lookup.firstSubscriber = ""
	if previous.firstSubscriber != "" {
		p.bindings.earlier = &prefetchedBindings{lookup: Lookup{all: true, subscriber: previous.firstSubscriber}}
		queries = p.bindings.earlier.queries(true)
	}
	return append(queries, p.bindings.queries(true)...)
}

// reader returns a Reader for t that uses the prefetched rows.
func (p *openingPrefetch) reader(t *db.Tx) Reader {
	r := NewReader(t)
	// A transaction that began with Purpose.Plain has prefetched nothing. Any rows in p are then
	// left over from a failed attempt to begin.
	if t.Facts() != nil && !t.Plain() {
		r.facts.prefetched, r.names, r.facts.limits = p.bindings, p.names, p.limits
		r.facts.hasReadFunctions = p.hasReadFunctions
	}
	return r
}

// subscriptionNames contains the names of up to maxNames subscriptions, possibly including removed
// ones. It saves round trips when a new session looks up several subscriptions that do not exist. A
// nil pointer means that the names were not read.
type subscriptionNames struct{ found map[string]bool }

const maxNames = 300

// query resets n and returns the query that fills it.
func (n *subscriptionNames) query() db.Question {
	var name string
	n.found = map[string]bool{}
	return db.Question{SQL: fmt.Sprintf("SELECT name FROM subscription LIMIT %d", maxNames), Dest: []any{&name}, Next: func() { n.add(name) }}
}

func (n *subscriptionNames) add(name string) {
	if n != nil {
		n.found[name] = true
	}
}

// knownAbsent reports whether the subscription certainly does not exist.
func (n *subscriptionNames) knownAbsent(name string) bool {
	return n != nil && len(n.found) < maxNames && !n.found[name]
}
