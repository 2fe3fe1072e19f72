package storage

import (
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
)

// FirstLocklessNumber is the first number in the range reserved for scheduled messages that a server stores without
// taking the write lock, namely those that were enqueued, or published in a caller's transaction.
// [ScheduleWriter.Schedule] assigns numbers below it.
const FirstLocklessNumber = 1<<53 - 1<<48

// EnqueueRequest is a request to store messages durably without the write lock, as scheduled messages that are due
// immediately. The messages are assigned increasing numbers, higher than those of any request that has already
// completed (LIB-18).
type EnqueueRequest struct {
	// Messages must not be empty. Only the Queue, Key, Payload and ExpiresAt fields are used.
	Messages []inbox.Scheduled
	// Patience is the timeout for any wait, or 0 for none. If the timeout expires, nothing is stored and no error is
	// returned.
	Patience time.Duration
}

// EnqueueOutcome is the result of an [EnqueueRequest].
type EnqueueOutcome struct {
	Tried  bool // the server received the request
	Stored bool

	// These fields are 0 if the response was lost.
	At         int64 // Unix time from which the messages are due
	LastNumber int64 // number of the last message
}
