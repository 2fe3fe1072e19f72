package inbox

import (
	"fmt"
	"unicode/utf8"

	"github.com/tundish-go/tundish/domain"
)

// AckDecision is the result of an ack.
type AckDecision struct {
	Record      *Ack // to be stored; nil if the owner already acked the item
	WasParked   bool
	NeverPulled bool // the item has no lease, and is beyond the subscriber's position
	NoteLost    bool // the owner's repeated ack has a different note, which is not stored
}

// DecideAck decides whether a subscriber may ack an item (ACK-1). It accepts the first ack and any repeat by the same
// subscriber. It returns a [ClaimedError] if another subscriber has acked the item or holds an active lease on it. The
// note must be empty or have passed CheckNote.
func DecideAck(f ClaimFacts, note string, now int64) (AckDecision, error) {
	who := f.Bound.Binding.Subscriber
	if f.Ack != nil {
		if f.Ack.Owner != who {
			return AckDecision{}, claimedError("ack", &ClaimedError{Item: f.Item, Owner: f.Ack.Owner, At: f.Ack.At})
		}
		return AckDecision{NoteLost: note != "" && note != f.Ack.Note}, nil
	}
	if f.Lease != nil && f.Lease.Held(now) && f.Lease.Owner != who {
		return AckDecision{}, claimedError("ack", &ClaimedError{Item: f.Item, Owner: f.Lease.Owner, Until: f.Lease.Until})
	}
	return AckDecision{
		Record:      &Ack{Subscription: f.Bound.Binding.Subscription, Item: f.Item, Owner: who, At: now, Note: note},
		WasParked:   f.Lease != nil && f.Lease.IsParked(f.Bound.Subscription.Rules, now),
		NeverPulled: f.Lease == nil && f.Item > f.Bound.Position(),
	}, nil
}

// MaxNoteBytes is the maximum length of an ack's note (ACK-3).
const MaxNoteBytes = 4096

// CheckNote returns an error unless note is 1 to 4096 bytes of UTF-8 without hidden characters. The note may span
// several lines (ACK-3).
func CheckNote(note string) error {
	switch {
	case note == "":
		return domain.Invalidf("leave it out", "the note is empty")
	case !utf8.ValidString(note):
		return domain.Invalidf("encode it as UTF-8", "the note %q is not valid UTF-8", domain.Shorten(note))
	case len(note) > MaxNoteBytes:
		return domain.Invalidf(fmt.Sprintf("shorten it to %d bytes", MaxNoteBytes), "the note %q is %d bytes long", domain.Shorten(note), len(note))
	}
	for _, r := range note {
		if domain.Hidden(r) {
			return domain.Invalidf("leave control, bidirectional and tag characters out", "the note %q contains %U", domain.Shorten(note), r)
		}
	}
	return nil
}
