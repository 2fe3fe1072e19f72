// Package bulk describes what our PostgreSQL transactions can do in one round trip, where the ports
// would need one for each record. They offer it through package private, so a wrapper hides it.
package bulk

import "github.com/tundish-go/tundish/domain/inbox"

// Tx is a transaction on a server. Only one that writes may remove states.
type Tx interface {
	// StatesNamed returns those of the states that exist, in any order.
	StatesNamed(names []string) ([]inbox.State, error)
	// RemoveStates deletes those of the states that exist.
	RemoveStates(names []string) error
	// RemoveStatesUnder deletes the states whose names begin with prefix.
	RemoveStatesUnder(prefix string) error
	// Readers returns the subscriptions of a queue by name, each with its bindings by subscriber.
	Readers(queue string) ([]inbox.QueueReader, error)
	// Exhausted returns those of the subscriptions that have an open lease which has ended, and
	// which has at least their number of attempts.
	Exhausted(attempts map[string]int64, ended inbox.LeaseExpiry) ([]string, error)
}
