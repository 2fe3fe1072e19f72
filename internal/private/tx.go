package private

import (
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// Tx is what a PostgreSQL transaction does in one round trip, where the released ports would need one
// for each record. The Remove methods need a write transaction.
type Tx interface {
	Schedule
	Lines

	// StatesNamed returns the states with these names, in any order. Missing ones are left out.
	StatesNamed(names []string) ([]inbox.State, error)
	// RemoveStates deletes the states with these names. Missing ones are ignored.
	RemoveStates(names []string) error
	// RemoveStatesUnder deletes the states whose names begin with prefix.
	RemoveStatesUnder(prefix string) error
	// Readers returns the subscriptions of a queue, ordered by name, each with its bindings,
	// ordered by subscriber.
	Readers(queue string) ([]inbox.QueueReader, error)
	// Exhausted returns the names of the subscriptions in which an open lease has expired on its
	// last attempt. It checks only the subscriptions in attempts, which maps each name to the
	// maximum number of attempts.
	Exhausted(attempts map[string]int64, ended inbox.LeaseExpiry) ([]string, error)
}

// TxOf returns what a transaction offers, or nil. A user's wrapper around the transaction hides it.
func TxOf(r storage.Reader) Tx { return Of[Tx](r) }

// Versioned is a transaction that can identify the version of its database. If two versions are
// equal (==), nothing was committed between them. If they differ, something may have changed.
// Version must be called before the transaction's first write.
//
// The comment of [storage.Store] tells wrappers to forward the method, so it cannot change.
type Versioned interface {
	Version() (any, error)
}

// ContentIdentifier is a transaction that can detect a restore. While the result of Content stays
// equal (==), an id refers to the same item. Like that of [Versioned], the method cannot change.
type ContentIdentifier interface {
	Content() (any, error)
}
