package inbox

import (
	"fmt"

	"github.com/tundish-go/tundish/adapters/postgres/db"
	"github.com/tundish-go/tundish/domain/inbox"
)

// ahead is what comes with the opening of a transaction, because it will probably be asked.
type ahead struct {
	bindings *bindings
	names    *names
	limits   map[string]inbox.State
}

// repeat returns the questions for the lookups of an earlier transaction, which may be nil.
func (a *ahead) repeat(before *Lookup) (questions []db.Question) {
	if before == nil {
		return nil
	}
	a.bindings = &bindings{lookup: *before}
	if a.bindings.lookup.earlier = ""; before.earlier != "" {
		a.bindings.earlier = &bindings{lookup: Lookup{all: true, subscriber: before.earlier}}
		questions = a.bindings.earlier.questions(true)
	}
	return append(questions, a.bindings.questions(true)...)
}

// reader returns a reader that knows the answers.
func (a *ahead) reader(t *db.Tx) Reader {
	r := NewReader(t)
	if t.Facts() != nil && !t.Plain() { // a new connection was not asked, only the lost one before it
		r.f.bindings, r.names, r.f.limits = a.bindings, a.names, a.limits
	}
	return r
}

// names has the names of all subscriptions, if they are few, and maybe of some removed ones. A
// new session asks for several that do not exist. Nil knows nothing.
type names struct{ found map[string]bool }

const maxNames = 300

func (n *names) question() db.Question {
	var name string
	n.found = map[string]bool{}
	return db.Question{SQL: fmt.Sprintf("SELECT name FROM subscription LIMIT %d", maxNames), Dest: []any{&name}, Next: func() { n.add(name) }}
}

func (n *names) add(name string) {
	if n != nil {
		n.found[name] = true
	}
}

// lacks reports whether it is certain that there is no such subscription.
func (n *names) lacks(name string) bool { return n != nil && len(n.found) < maxNames && !n.found[name] }
