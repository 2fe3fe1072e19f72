package session

import (
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
)

// writtenItems are the ids of the items whose text a waiter has written to its host. A pull writes
// before it commits, and the host reads all output at once when the waiter ends. So after a commit
// has failed, as on a full disk, the next try must commit without writing again (WAKE-2).
type writtenItems []int64

// add notes the items of a plan, and reports whether any of them was not written before.
func (w *writtenItems) add(plan inbox.Plan) (anyNew bool) {
	for _, batch := range plan.Batches {
		for _, id := range batch.Items {
			if !slices.Contains(*w, id) {
				*w, anyNew = append(*w, id), true
			}
		}
	}
	return anyNew
}
