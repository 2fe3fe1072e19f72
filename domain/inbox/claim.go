package inbox

import (
	"fmt"
	"strconv"

	"github.com/tundish-go/tundish/domain"
)

// ClaimedError indicates that another subscriber has acked the item or holds an active lease on it, so an ack, nack or
// lease extension is rejected (ACK-1, ACK-3). Its code is domain.Claimed.
type ClaimedError struct {
	Item  int64
	Owner string
	At    int64 // Unix time of the owner's ack; unused if Until is set
	Until int64 // Unix time at which the owner's lease expires; 0 for an ack
}

// Outcome returns the line that a command prints on stdout when it is rejected with this error (ACK-1).
func (e *ClaimedError) Outcome() string {
	if e.Until != 0 {
		return "leased by " + e.Owner + " until " + strconv.FormatInt(e.Until, 10)
	}
	return "already acked by " + e.Owner + " at " + strconv.FormatInt(e.At, 10)
}

func (e *ClaimedError) Error() string {
	return "item " + strconv.FormatInt(e.Item, 10) + " is " + e.Outcome()
}

func claimedError(what string, e *ClaimedError) error {
	return &domain.Error{Code: domain.Claimed, Text: "the " + what + " was refused", Err: e, Remedy: "leave the item to its owner"}
}

// ClaimFacts holds the facts needed to decide on an ack or a lease: the caller's binding, and the item's ack and lease
// in that subscription.
type ClaimFacts struct {
	Bound BoundSubscription
	Item  int64
	Ack   *Ack   // nil if nobody has acked
	Lease *Lease // nil if there is none
	// Attempt is the number of the attempt in which the caller received the item. A nack or an extension is rejected if
	// the lease belongs to a different attempt. This check distinguishes workers that share a subscriber name. A value
	// of 0 matches any attempt (RPC-8).
	Attempt int64
}

// DecideNack returns the lease that remains when the subscriber releases an item. That lease has no owner and expires
// after delay seconds, or immediately if there is no delay. The attempt still counts toward the limit, and if it was
// the last one, the item is parked at once regardless of the delay (ACK-3).
func DecideNack(f ClaimFacts, delay, now int64) (Lease, error) {
	l, err := f.ownLease("nack", now)
	if err != nil {
		return Lease{}, err
	}
	if l.Attempts >= f.Bound.Subscription.Rules.MaxAttempts {
		l.Until, l.Parked = now, true
		return l, nil
	}
	l.Owner, l.Granted, l.Until = "", now, now+delay
	return l, nil
}

// DecideExtend returns the subscriber's lease, changed to expire length seconds after now. The number of attempts stays
// the same (ACK-3). Granted is reset to now as well, so it no longer matters if the clock was wrong when the lease was
// first granted (STO-7).
func DecideExtend(f ClaimFacts, length, now int64) (Lease, error) {
	l, err := f.ownLease("extension", now)
	if err != nil {
		return Lease{}, err
	}
	l.Granted, l.Until = now, now+length
	return l, nil
}

// ownLease returns the subscriber's live lease on the item, or an error that explains why there is
// none. what names the refused operation.
func (f ClaimFacts) ownLease(what string, now int64) (Lease, error) {
	sub, l := f.Bound.Subscription, f.Lease
	missing := func(format string, args ...any) (Lease, error) {
		return Lease{}, &domain.Error{
			Code: domain.NotFound, Text: fmt.Sprintf("the %s was refused: item %d ", what, f.Item) + fmt.Sprintf(format, args...),
			Remedy: "only an item that is leased to you can be given back or kept for longer",
		}
	}

	switch {
	case f.Ack != nil:
		return missing("is acked by %s since %d in %s", f.Ack.Owner, f.Ack.At, sub.Name)
	case l == nil:
		return missing("has no lease in %s", sub.Name)
	case l.IsParked(sub.Rules, now):
		return missing("is dead in %s", sub.Name)
	case !l.Live(now):
		return missing("has no lease in %s any more: it ended at %d", sub.Name, l.Until)
	case l.Owner == "":
		return missing("was given back in %s and belongs to nobody until %d", sub.Name, l.Until)
	case l.Owner != f.Bound.Binding.Subscriber, f.Attempt != 0 && f.Attempt != l.Attempts:
		return Lease{}, claimedError(what, &ClaimedError{Item: f.Item, Owner: l.Owner, Until: l.Until})
	}
	return *l, nil
}

// DecideUnpark returns the lease that puts a parked item back into circulation. The new lease is already expired and
// has an attempt count of zero, so the next pull can deliver the item (ACK-3). lease is the item's current lease, or
// nil if it has none.
func DecideUnpark(sub Subscription, item int64, lease *Lease, now int64) (Lease, error) {
	switch {
	case sub.Rules.Share != One:
		return Lease{}, domain.Invalidf("tundish seek takes a subscriber back to an item",
			"item %d cannot be unparked in %s, which gives every subscriber each item", item, sub.Name)
	case lease == nil || !lease.IsParked(sub.Rules, now):
		return Lease{}, &domain.Error{
			Code: domain.NotFound, Text: fmt.Sprintf("item %d is not dead in %s", item, sub.Name),
			Remedy: "name only its dead letters",
		}
	}
	l := *lease
	l.Owner = ""
	l.Granted, l.Until = now, now
	l.Attempts = 0
	l.Parked = false
	return l, nil
}
