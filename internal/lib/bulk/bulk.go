// Package bulk declares operations that our PostgreSQL transactions do in one round trip, where the
// public ports would need one for each record. The transactions expose them through package
// private. That keeps them out of the frozen API, and hides them if a user wraps the transaction.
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
	// Exhausted returns the names of the subscriptions in which an open lease has expired on its
	// last attempt. It checks only the subscriptions in attempts, which maps each name to the
	// maximum number of attempts.
	Exhausted(attempts map[string]int64, ended inbox.LeaseExpiry) ([]string, error)
}
