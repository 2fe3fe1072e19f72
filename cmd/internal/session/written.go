package session

import (
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
)

// writtenItems holds the ids of the items whose text a waiter has written to its host. A pull
// writes before it commits, and the host reads all output at once when the waiter exits. So after a
// failed commit, as on a full disk, the next attempt must commit without writing the items again
// (WAKE-2).
type writtenItems []int64

// add notes the items of a plan.
func (w *writtenItems) add(plan inbox.Plan) {
	for _, batch := range plan.Batches {
		for _, id := range batch.Items {
			if !slices.Contains(*w, id) {
				*w = append(*w, id)
			}
		}
	}
}

// hasAll reports whether all items of a plan were written before.
func (w *writtenItems) hasAll(plan inbox.Plan) bool {
	return !slices.ContainsFunc(itemsOf(plan), func(id int64) bool { return !slices.Contains(*w, id) })
}
