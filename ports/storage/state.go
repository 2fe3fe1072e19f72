package storage

import "github.com/tundish-go/tundish/domain/inbox"

// StateReader is a [Reader] that reads states: named, versioned values that are stored together
// with published items. It is optional. Its methods return expired states too. The name of a state
// never contains a control character.
type StateReader interface {
	// State returns a state, or the zero State if there is none. Every publish looks up a name that
	// begins with [inbox.LimitsPrefix], so the lookup of such names must be cheap.
	State(name string) (inbox.State, error)
	// States returns the states whose names begin with prefix, in bytewise order.
	States(prefix string) ([]inbox.State, error)
}

// StateWriter is a [Writer] that changes states. A store implements both StateReader and
// StateWriter, or neither.
type StateWriter interface {
	StateReader
	// PutState stores a state. It replaces an existing one with that name.
	PutState(state inbox.State) error
	// RemoveState deletes a state. If there is none, there is no error.
	RemoveState(name string) error
	// ForgetStates deletes the states that expire at a time or before.
	ForgetStates(at int64) error
}
