package outbox

import (
	"context"

	"github.com/tundish-go/tundish/domain/confirm"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// SeenEntry names an entry as a user saw it. Its methods change nothing, and return [confirm.ErrChanged], if the entry
// has another version by then (WEB-3.9).
//
// It is for tundish's own programs. Do not use it, because any release may change it.
type SeenEntry struct {
	Lane    outbox.Lane
	ID      string
	Version confirm.Version
}

// Retry is [Service.RetryWith] for the entry.
func (seen SeenEntry) Retry(ctx context.Context, s *Service, o RetryOptions) (RetryResult, error) {
	return s.retry(ctx, seen.Lane, seen.ID, o, seen.find)
}

// Dismiss is [Service.Dismiss] for the entry.
func (seen SeenEntry) Dismiss(ctx context.Context, s *Service) (DismissResult, error) {
	return s.dismiss(ctx, seen.Lane, seen.ID, seen.find)
}

// entryFinder is [findEntry], or a stricter form of it.
type entryFinder func(r storage.LaneReader, id string) (entry Entry, ok, busy bool, err error)

func (seen SeenEntry) find(r storage.LaneReader, id string) (entry Entry, ok, busy bool, err error) {
	entry, ok, busy, err = findEntry(r, id)
	if err != nil || !ok {
		return entry, ok, busy, err
	}
	return entry, ok, busy, seen.Version.Check(confirm.OfPrompt(entry))
}
