package storage

import "github.com/tundish-go/tundish/domain/inbox"

// FailureReader reads job histories (see [inbox.Failure]). A history outlives the job's lease and its ack. The store
// deletes it together with its item or its subscription.
type FailureReader interface {
	// Failures returns all failures of the given items, sorted by item, then subscription, then number.
	Failures(items []int64) ([]inbox.Failure, error)
}

// FailureWriter changes job histories.
type FailureWriter interface {
	// AddFailure adds f to the history for its item and subscription, by replacing that history with the result of
	// [inbox.AppendFailure]. Both the item and the subscription must exist.
	//
	// If f already has a Number, as in an import, AddFailure instead stores f unchanged. It replaces an existing
	// failure with that number, and leaves the others alone.
	AddFailure(f inbox.Failure) error
	// EndRound sets RoundEnded on all failures recorded for the given items in a subscription.
	EndRound(subscription string, items []int64) error
}
