package storage

import (
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
)

// FirstLocklessNumber is the lowest number of a scheduled message that a server has stored without the write lock: one
// that was enqueued, or published in a caller's transaction. [ScheduleWriter.Schedule] gives lower numbers.
const FirstLocklessNumber = 1<<53 - 1<<48

// EnqueueRequest is a request to store messages durably without the write lock, as scheduled messages that are due at
// once. They get rising numbers, which are above those of all requests that were answered before (LIB-18).
type EnqueueRequest struct {
	// Messages has at least one. Only their Queue, Key, Payload and ExpiresAt count.
	Messages []inbox.Scheduled
	// Patience limits any wait, unless it is 0. After that, nothing is stored, and there is no error.
	Patience time.Duration
}

// EnqueueOutcome is the result of an [EnqueueRequest].
type EnqueueOutcome struct {
	Tried  bool // the server has received the request
	Stored bool

	// These fields are 0 if the answer was lost.
	At         int64 // the Unix second from which the messages are due
	LastNumber int64 // of the last message
}
