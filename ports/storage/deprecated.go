package storage

// Care is the former name of [Maintenance].
//
// Deprecated: Use [Maintenance].
type Care = Maintenance

// QueueReader is a [QueueCounter] with one more count. No store of this module has it.
//
// Deprecated: Use [QueueCounter], and [SurveyReader] to count unread items.
type QueueReader interface {
	QueueCounter
	// CountAfter returns the number of items above id in a queue.
	CountAfter(queue string, id int64) (int64, error)
}
