// Package bulk declares operations that our PostgreSQL transactions do in one round trip, where the
// public ports would need one for each record. The transactions expose them through package
// private, so they stay out of the frozen API and a wrapper hides them.
package bulk

import "github.com/tundish-go/tundish/domain/inbox"

// Tx is the set of bulk operations of a transaction. The Remove methods need a write transaction.
type Tx interface {
	// StatesNamed returns the states with these names, in any order. Missing ones are left out.
	StatesNamed(names []string) ([]inbox.State, error)
	// RemoveStates deletes the states with these names. Missing ones are ignored.
	RemoveStates(names []string) error
	// RemoveStatesUnder deletes the states whose names begin with prefix.
	RemoveStatesUnder(prefix string) error
	// Readers returns the subscriptions of a queue, ordered by name, each with its bindings,
	// ordered by subscriber.
	Readers(queue string) ([]inbox.QueueReader, error)
	// Exhausted returns the names of the subscriptions that have an open lease that has expired on
	// its last attempt. Attempts maps each subscription to be checked to its limit of attempts.
	Exhausted(attempts map[string]int64, ended inbox.LeaseExpiry) ([]string, error)
}
