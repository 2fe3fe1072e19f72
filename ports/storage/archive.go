package storage

import (
	"context"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Archive is a [Store] that can read and write the whole inbox, for export and import. It is
// optional.
type Archive interface {
	// ViewArchive is like [Store.View], with a reader that has more methods.
	ViewArchive(ctx context.Context, fn func(ArchiveReader) error) error
	// UpdateArchive is like [Store.Update], with a writer that has more methods.
	UpdateArchive(ctx context.Context, fn func(ArchiveWriter) error) error
}

// ArchiveReader has methods that only an export needs.
type ArchiveReader interface {
	Reader
	// All calls yield for the items of all queues, by id, as Scan does.
	All(yield func(inbox.Item) (bool, error)) error
	// ShownOn returns the shown marks on the given items, by item, subscription, then
	// subscriber.
	ShownOn(items []int64) ([]inbox.Shown, error)
	// Dedupes calls yield for the publishers' ids of a queue, or of all queues if it is
	// empty, by queue, then id. If yield returns an error, Dedupes stops and returns
	// it. Yield must not call methods of the reader.
	Dedupes(queue string, yield func(inbox.Dedupe) error) error
	// Last returns the highest numbers that were ever given.
	Last() (inbox.Last, error)
}

// ArchiveWriter has methods that only an import needs.
type ArchiveWriter interface {
	Writer
	ArchiveReader
	// InsertWithIDs stores items of one queue with their own ids, which must ascend and be
	// higher than those of all existing items of that queue.
	InsertWithIDs(items []inbox.Item) error
	// Reschedule stores a scheduled message with its own number, which must be free.
	Reschedule(s inbox.Scheduled) error
	// AdvanceSequences makes all new numbers higher than those in last. It never lowers
	// them.
	AdvanceSequences(last inbox.Last) error
}
