package inbox

import (
	"fmt"

	"github.com/tundish-go/tundish/adapters/postgres/db"
	"github.com/tundish-go/tundish/domain/inbox"
)

// openingPrefetch receives the rows that are read with the opening of a transaction because they
// will probably be needed. Each field is nil if its rows were not requested.
type openingPrefetch struct {
	bindings *prefetchedBindings
	names    *subscriptionNames
	limits   map[string]inbox.State
}

// repeatLookup returns the queries that repeat the lookup of an earlier transaction. previous may
// be nil.
func (a *openingPrefetch) repeatLookup(previous *Lookup) (questions []db.Question) {
	if previous == nil {
		return nil
	}
	a.bindings = &prefetchedBindings{lookup: *previous}
	if a.bindings.lookup.earlier = ""; previous.earlier != "" {
		a.bindings.earlier = &prefetchedBindings{lookup: Lookup{all: true, subscriber: previous.earlier}}
		questions = a.bindings.earlier.queries(true)
	}
	return append(questions, a.bindings.queries(true)...)
}

// reader returns a Reader for t that uses the prefetched rows.
func (a *openingPrefetch) reader(t *db.Tx) Reader {
	r := NewReader(t)
	if t.Facts() != nil && !t.Plain() { // a plain opening prefetches nothing; any rows are from a failed attempt
		r.facts.prefetched, r.names, r.facts.limits = a.bindings, a.names, a.limits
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
