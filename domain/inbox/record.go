package inbox

// Item is a published item (OBJ-1). Ids increase in commit order, across all queues, and are never reused.
type Item struct {
	ID        int64
	Queue     string
	Key       *string // nil if the item has no key
	Payload   []byte  // canonical JSON
	CreatedAt int64   // Unix seconds
	ExpiresAt int64   // Unix time from which the item is no longer delivered; 0 means never (TIME-6)
}

// Counts holds the numbers of items that were dropped, skipped or parked instead of being delivered. They are reported
// in the next status line and then reset to zero (PULL-7).
type Counts struct {
	Dropped int64 `json:"dropped"` // unread matching items that retention removed (RET-2)
	Errors  int64 `json:"errors"`  // items skipped because the filter failed (PULL-2)
	Parked  int64 `json:"parked"`  // items parked (PULL-6)
}

// Plus returns the sum of c and d.
func (c Counts) Plus(d Counts) Counts {
	return Counts{Dropped: c.Dropped + d.Dropped, Errors: c.Errors + d.Errors, Parked: c.Parked + d.Parked}
}

// Subscription is a named view of one queue, together with the rules for reading it (OBJ-2).
type Subscription struct {
	Name  string
	Rules Rules
	// Broken explains why the stored rules cannot be used, or is empty if they can. In a broken subscription only
	// Rules.Queue is set, and nothing is delivered (PULL-10).
	Broken string
	// Scan is the position that all subscribers have in common under share one: the id of the last item scanned
	// (OBJ-2). It is not used under share all.
	Scan       int64
	Unreported Counts
	LastError  string // the filter's last error under share one; empty if there is none
	// Paused indicates that the subscription delivers no jobs (SUB-9). It is not part of the rules, because a worker
	// replaces the rules when it starts.
	Paused bool
}

// Span is a range of ids: After < id ≤ Through. It is empty if Through is 0.
type Span struct {
	After   int64
	Through int64
}

// Has reports whether id is in the span.
func (s Span) Has(id int64) bool { return id > s.After && id <= s.Through }

// Binding connects a subscriber to a subscription (OBJ-3).
type Binding struct {
	Subscription string
	Subscriber   string
	Position     int64 // id of the last item that was scanned, under share all
	NextAt       int64 // Unix time from which the binding is due
	LastPull     int64 // number of the last pull that delivered items; 0 for none
	Unreported   Counts
	LastError    string // the filter's last error under share all; empty if there is none
	// Judged records the progress of a scan that ran out of time, so that the next pull can resume it. Under select
	// latest, it is a range of ids after Position in which no item matches the filter; older items have yet to be
	// checked (PULL-14). Under latest per key, the range applies only to items with the same key as item Position+1
	// (SEL-1).
	Judged Span
	// CountsLeases indicates that the last pull that found jobs counted the subscriber's leases toward the limit. A
	// wait uses it to predict what the next pull will do (JOB-1.8). Exports omit it, because every such pull sets it
	// again.
	CountsLeases bool
}

// BoundSubscription combines a binding, its subscription and the id of the newest item in the queue. That id is 0 if
// the queue is empty.
type BoundSubscription struct {
	Subscription Subscription
	Binding      Binding
	Newest       int64
}

// Position returns the id after which the binding's unread items begin. Under share one, that is
// the subscription's Scan (CMD-1).
func (b BoundSubscription) Position() int64 {
	if b.Subscription.Rules.Share == One {
		return b.Subscription.Scan
	}
	return b.Binding.Position
}

// Ack records who handled an item (OBJ-4).
type Ack struct {
	Subscription string `json:"subscription"`
	Item         int64  `json:"item,omitempty"`
	Owner        string `json:"owner"`
	At           int64  `json:"at"`             // Unix seconds
	Note         string `json:"note,omitempty"` // empty if there is none (ACK-3)
}

// Lease assigns an item to one subscriber until the Unix time Until (OBJ-4). If Parked is set, the item is a dead
// letter and is not leased again (PULL-6). A nack leaves a lease without an owner, whose only effect is to stop pulls
// from delivering the item before Until (ACK-3).
type Lease struct {
	Subscription string `json:"subscription"`
	Item         int64  `json:"item,omitempty"`
	Owner        string `json:"owner"`      // empty after a nack
	Granted      int64  `json:"granted_at"` // Unix seconds
	Until        int64  `json:"until"`      // Unix seconds
	Attempts     int64  `json:"attempts"`   // leases on the item since it was last unparked, including this one
	Parked       bool   `json:"parked"`
}

// QueueCount holds a queue's name and the number of items in it.
type QueueCount struct {
	Queue string `json:"queue"`
	Count int64  `json:"count"`
}

// Dedupe records which item was published with a deduplication id, so that a second publish with
// that id can be recognized as a duplicate (PUB-3).
type Dedupe struct {
	Queue string `json:"queue"`
	ID    string `json:"id"` // given by the publisher
	Item  int64  `json:"item,omitempty"`
	// Scheduled is nonzero while the message is still scheduled and has not become an item. It is
	// then the message's [Scheduled.Number], and Item is 0 (TIME-5).
	Scheduled int64 `json:"scheduled,omitempty"`
	// At is the Unix time from which [DedupeTTL] is measured. This is the publish time, unless the record was renewed
	// (PUB-4) or extended (TIME-5.2).
	At int64 `json:"at"`
}
