package inbox

import "github.com/tundish-go/tundish/domain"

// Expired reports whether the item has expired at now, and is therefore no longer delivered (TIME-6).
func (i Item) Expired(now int64) bool { return expired(i.ExpiresAt, now) }

func expired(expiresAt, now int64) bool { return expiresAt != 0 && expiresAt <= now }

// CheckExpiry returns an error if a message would expire before anyone could read it. This is the case if expiresAt is
// not after now, or not after release, the time for which the message is scheduled (TIME-6). Times are Unix seconds. An
// expiresAt of 0 means never.
func CheckExpiry(expiresAt, release, now int64) error {
	switch {
	case expired(expiresAt, now):
		return domain.Invalidf("name a later time, or a duration", "the item has already expired: it expires at @%d, and it is @%d now", expiresAt, now)
	case expired(expiresAt, release):
		return domain.Invalidf("let it expire after its release; a duration counts from the publish",
			"the message is released at @%d and expires at @%d", release, expiresAt)
	}
	return nil
}

// Unleased returns the expired items that retention may remove at now. It excludes any item on which a subscriber still
// holds an active lease, because that subscriber can still ack it (TIME-8). items lists the ids of the expired items in
// ascending order, and leases holds the leases on those items.
func Unleased(items []int64, leases []Lease, now int64) []int64 {
	held := make(map[int64]bool, len(leases))
	for _, l := range leases {
		held[l.Item] = held[l.Item] || l.Owner != "" && l.Live(now)
	}
	removable := items[:0:0]
	for _, id := range items {
		if !held[id] {
			removable = append(removable, id)
		}
	}
	return removable
}
