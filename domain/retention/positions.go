package retention

import (
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Positions returns the distinct positions of the readers' subscriptions and bindings, in ascending order.
func Positions(readers []inbox.QueueReader) (positions []int64) {
	for _, r := range readers {
		positions = append(positions, r.Subscription.Scan)
		for _, b := range r.Bindings {
			positions = append(positions, b.Position)
		}
	}
	slices.Sort(positions)
	return slices.Compact(positions)
}

// MovePositions updates the readers in place after items were removed (RET-2). moved maps old positions to new ones.
// Positions that are not in the map are unchanged.
func MovePositions(readers []inbox.QueueReader, moved map[int64]int64) {
	for i := range readers {
		sub := &readers[i].Subscription
		if to, ok := moved[sub.Scan]; ok {
			sub.Scan = to
		}
		for j := range readers[i].Bindings {
			b := &readers[i].Bindings[j]
			to, ok := moved[b.Position]
			if !ok || to == b.Position {
				continue
			}
			b.Position = to
			if sub.Rules.Select == inbox.LatestPerKey {
				b.Judged = inbox.Span{} // it referred to the key of a removed item (SEL-1)
			}
		}
	}
}
