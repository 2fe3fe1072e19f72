package storage

import "github.com/tundish-go/tundish/domain/inbox"

// ScheduleQuery selects scheduled messages. A zero field selects everything.
type ScheduleQuery struct {
	Queue     string       // required with DueBy
	Number    int64        // only this one
	DueBy     *inbox.DueBy // only messages that are due
	Limit     int          // 0 means no limit
	HeadsOnly bool         // leave Payload empty without reading it

	// Ripe is used if DueBy is nil. Stores outside this module need not read it.
	//
	// Deprecated: Use DueBy.
	Ripe *inbox.DueBy
}

// ScheduleReader reads scheduled messages.
type ScheduleReader interface {
	// Scheduled calls yield for each selected message, by At, then Number, until yield
	// returns false or an error, which Scheduled returns. Yield may keep the message,
	// but must not call methods of the reader.
	Scheduled(query ScheduleQuery, yield func(inbox.Scheduled) (bool, error)) error
	// ScheduledCounts returns the number of scheduled messages of each queue that has
	// some, in bytewise order.
	ScheduledCounts() ([]inbox.QueueCount, error)
}

// ScheduleWriter changes scheduled messages.
type ScheduleWriter interface {
	// Schedule stores a message and returns its number, which is higher than every
	// number that was ever given. It ignores s.Number. It may drop MadeAt unless the
	// message is Delayed, but JobByKey then prefers any item with the key to the message.
	Schedule(s inbox.Scheduled) (int64, error)
	// Unschedule deletes messages. It ignores numbers that do not exist.
	Unschedule(numbers []int64) error
}

// PublishReader reads scheduled messages and dedupe records.
type PublishReader interface {
	DedupeReader
	ScheduleReader
}

// PublishWriter changes scheduled messages and dedupe records.
type PublishWriter interface {
	DedupeWriter
	ScheduleWriter
}
