package inbox

// Scheduled is a message that is waiting for its due time and is not yet an item. Once it is due, the next publish or
// pull on its queue turns it into one. The item's id is assigned only at that point, so no subscriber's position can
// already be past it (TIME-1).
type Scheduled struct {
	Number    int64 // identifies the message to the unschedule command
	Queue     string
	Key       *string // nil if the message has no key
	Payload   []byte  // canonical JSON
	Dedupe    string  // the publisher's id; empty for none
	At        int64   // Unix time from which the message is due
	MadeAt    int64   // Unix time of the publish; may be 0 unless Delayed
	Delayed   bool    // At is MadeAt plus a delay; otherwise the publisher specified the time
	ExpiresAt int64   // Unix seconds; 0 means never
}

// OvertakenMadeAt marks a scheduled message that was followed by another message with the same key (LIB-11.2). The SQL
// schemas have no column for this, so the message is backdated instead: Delayed is set, and its creation time is set to
// this Unix second. It is still delivered on schedule.
const OvertakenMadeAt = 1

// IsOvertaken reports whether the message is marked with [OvertakenMadeAt].
func (s Scheduled) IsOvertaken() bool { return s.Delayed && s.MadeAt == OvertakenMadeAt }

// DueBy defines which scheduled messages are due, as two bounds that a store can use in a query. A message is due if
// its At has been reached. A Delayed message is also due if its MadeAt is too far in the future, which means that the
// clock was wrong when it was published (TIME-3).
type DueBy struct {
	AtMost    int64 // due if At ≤ this
	MadeAfter int64 // due if Delayed and MadeAt > this
}

// DueAt returns the bounds that select the messages due at now. A delay that starts more than a minute in the future
// must have been stored while the clock was wrong. Because the time remaining is unknown, the delay is treated as
// having elapsed, just as due times and leases are (STO-7). A fixed time specified by the publisher is always honored.
func DueAt(now int64) DueBy { return DueBy{AtMost: now, MadeAfter: now + clockSlack} }

// Has reports whether a message is due. The PostgreSQL function tundish_publish duplicates this rule, so change both
// together.
func (r DueBy) Has(s Scheduled) bool {
	return s.At <= r.AtMost || s.Delayed && s.MadeAt > r.MadeAfter
}

// MaxRelease is the maximum number of due messages that one publish or pull turns into items, per queue (TIME-4).
const MaxRelease = 500

// FillsRelease reports whether due messages reach one of the limits of a release, so that more may be due. maxBytes is
// the limit for their payloads. The PostgreSQL function tundish_publish duplicates this rule, so change both together.
func FillsRelease(due []Scheduled, maxBytes int) bool {
	bytes := 0
	for _, s := range due {
		bytes += len(s.Payload)
	}
	return len(due) >= MaxRelease || bytes >= maxBytes
}

// Released returns the item that the message becomes at now. Its creation time is now (TIME-2).
func (s Scheduled) Released(now int64) Item {
	return Item{Queue: s.Queue, Key: s.Key, Payload: s.Payload, CreatedAt: now, ExpiresAt: s.ExpiresAt}
}
