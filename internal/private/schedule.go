package private

import (
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// Schedule is what a transaction of our stores does with an index, where [storage.ScheduleReader]
// would read each scheduled message. Overtake needs a write transaction.
type Schedule interface {
	// DueTotals describes the due messages of each queue that has some, in any order.
	DueTotals(by inbox.DueBy) ([]DueTotal, error)
	// LastScheduled returns the highest number among the messages with a key that are not overtaken,
	// or else among those that are. It returns 0 if the key has no message.
	LastScheduled(queue, key string) (number int64, err error)
	// ScheduledWithKey returns the numbers of all messages with a key, in any order.
	ScheduledWithKey(queue, key string) (numbers []int64, err error)
	// Overtake marks the selected messages of a queue as overtaken. A server may leave them as they
	// are while it lacks the index.
	Overtake(queue string, selected []Earlier) error
}

// ScheduleOf returns what a transaction offers, or nil. A user's wrapper around the transaction hides it.
func ScheduleOf(r storage.Reader) Schedule {
	if schedule, ok := r.(Schedule); ok {
		return schedule
	}
	return TxOf(r)
}

// DueTotal describes the messages of a queue that are due, but are not items yet.
type DueTotal struct {
	Queue string
	Count int64
	Since int64 // the Unix second from which the first of them has been due
}

// Earlier selects the scheduled messages with a key that were published before another message.
type Earlier struct {
	Key    string
	Below  int64 // they have lower numbers than this
	Except int64 // the other message's own number, or 0
}

// OvertakenMadeAt marks a scheduled message after which another with the same key was published
// (LIB-11.2). The released schemas have no column for that. So such a message is backdated: it is
// Delayed, and was made at this Unix second. Every release still delivers it at its time.
const OvertakenMadeAt = 1

// IsOvertaken reports whether a message has the mark [OvertakenMadeAt].
func IsOvertaken(s inbox.Scheduled) bool { return s.Delayed && s.MadeAt == OvertakenMadeAt }
