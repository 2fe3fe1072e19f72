package inbox

import "slices"

// Place is the target of a seek. The zero Place is before all items (SEEK-1).
type Place struct {
	Item  int64 // before this item; 0 for none
	Since int64 // before the first item created at this Unix second or later; 0 for none
	New   bool  // after all items
}

// At converts a place into a position, which is the id after which the next pull begins (SEEK-1).
//
// newest is the queue's newest id. The position never exceeds it, so that items published later are not skipped. first
// is used only if Since is set. It is the id of the first item created at that time or later, or 0 if there is none.
func (p Place) At(first, newest int64) int64 {
	switch {
	case p.New, p.Since > 0 && first == 0:
		return newest
	case p.Since > 0:
		return first - 1
	case p.Item > 0:
		return min(p.Item-1, newest)
	}
	return 0
}

// Seek moves one subscriber to a position, makes its binding due, and returns the updated subscription and bindings.
// Acks, leases and counts do not change.
//
// Under share one, Seek moves the position that all subscribers share. It also moves back any binding whose own
// position is past the new one, because those positions take effect again if the subscription is changed to share all
// (SUB-2, SEEK-2).
func Seek(sub Subscription, bindings []Binding, subscriber string, position, now int64) (Subscription, []Binding) {
	moved := slices.Clone(bindings)
	shared := sub.Rules.Share == One
	if shared {
		sub.Scan = position
	}

	for i := range moved {
		b := &moved[i]
		if shared {
			b.Position = min(b.Position, position)
		}

		if b.Subscriber != subscriber {
			continue
		}
		if !shared {
			b.Position, b.Judged = position, Span{}
		}
		b.NextAt = min(b.NextAt, now)
	}
	return sub, moved
}
