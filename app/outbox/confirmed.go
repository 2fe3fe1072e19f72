package outbox

import (
	"context"

	"github.com/tundish-go/tundish/domain/confirm"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// SeenEntry identifies an entry in the state that a user saw. If the entry's version has changed since then, its
// methods change nothing and return [confirm.ErrChanged] (WEB-3.9).
//
// It is for tundish's own programs. Do not use it, because any release may change it.
type SeenEntry struct {
	Lane    outbox.Lane
	ID      string
	Version confirm.Version
}

// Retry retries the entry, as [Service.RetryWith] does.
func (seen SeenEntry) Retry(ctx context.Context, s *Service, o RetryOptions) (RetryResult, error) {
	return s.retry(ctx, seen.Lane, seen.ID, o, seen.find)
}

// Dismiss dismisses the entry, as [Service.Dismiss] does.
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
