package inbox

import (
	"fmt"

	"github.com/tundish-go/tundish/adapters/postgres/db"
	"github.com/tundish-go/tundish/domain/inbox"
)

// openingPrefetch is what comes with the opening of a transaction, because it will probably be asked.
type openingPrefetch struct {
	bindings *prefetchedBindings
	names    *subscriptionNames
	limits   map[string]inbox.State
}

// repeatLookup returns the questions for the lookups of an earlier transaction, which may be nil.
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

// reader returns a reader that knows the answers.
func (a *openingPrefetch) reader(t *db.Tx) Reader {
	r := NewReader(t)
	if t.Facts() != nil && !t.Plain() { // a new connection was not asked, only the lost one before it
		r.facts.prefetched, r.names, r.facts.limits = a.bindings, a.names, a.limits
	}
	return r
}

// subscriptionNames has the names of all subscriptions, if they are few, and maybe of some removed ones. A
// new session asks for several that do not exist. Nil knows nothing.
type subscriptionNames struct{ found map[string]bool }

const maxNames = 300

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

// knownAbsent reports whether it is certain that there is no such subscription.
func (n *subscriptionNames) knownAbsent(name string) bool {
	return n != nil && len(n.found) < maxNames && !n.found[name]
}
