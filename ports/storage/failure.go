package storage

import "github.com/tundish-go/tundish/domain/inbox"

// FailureReader reads job histories: see [inbox.Failure]. A history outlives the job's lease and its ack. The store
// deletes it together with its item or its subscription.
type FailureReader interface {
	// Failures returns all failures of the given items, by item, then subscription, then number.
	Failures(items []int64) ([]inbox.Failure, error)
}

// FailureWriter changes job histories.
type FailureWriter interface {
	// AddFailure replaces the history of f's item in its subscription with the result of [inbox.AppendFailure]. Both
	// the item and the subscription must exist.
	//
	// If f already has a Number, as in an import, AddFailure instead stores f unchanged. It replaces an existing
	// failure with that number, and leaves the others alone.
	AddFailure(f inbox.Failure) error
	// EndRound sets RoundEnded in all failures that the given items have in a subscription.
	EndRound(subscription string, items []int64) error
}
