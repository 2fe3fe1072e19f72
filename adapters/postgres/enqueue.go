package postgres

import (
	"context"

	"github.com/tundish-go/tundish/adapters/postgres/internal/oneshot"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// enqueue implements [storage.Shortcuts.Enqueue].
func (s *Store) enqueue(ctx context.Context, request storage.EnqueueRequest) (storage.EnqueueOutcome, error) {
	var lastNumber, at int64
	call := oneshot.Call{Args: enqueueColumns(request.Messages), Dest: []any{&lastNumber, &at}}
	outcome, err := s.db.OneShot(ctx, oneshot.Transaction{Enqueue: call, MaxDelay: request.Patience})

	// Even with an error, the outcome says whether the request was sent.
	if outcome == oneshot.NotSent || outcome == oneshot.RolledBack {
		return storage.EnqueueOutcome{Tried: outcome != oneshot.NotSent}, err
	}

	for _, m := range request.Messages {
		s.db.Hint(m.Queue, storage.Due, 1)
	}
	if outcome == oneshot.Recovered {
		return storage.EnqueueOutcome{Tried: true, Stored: true}, nil
	}
	return storage.EnqueueOutcome{Tried: true, Stored: true, At: at, LastNumber: lastNumber}, nil
}

// enqueueColumns returns the arrays that the procedure tundish_enqueue takes.
func enqueueColumns(messages []inbox.Scheduled) []any {
	var queues, keys []string
	var expires []int64
	var hasKeys []bool
	var payloads [][]byte
	for _, m := range messages {
		key := ""
		if m.Key != nil {
			key = *m.Key
		}
		queues, expires, payloads = append(queues, m.Queue), append(expires, m.ExpiresAt), append(payloads, m.Payload)
		keys, hasKeys = append(keys, key), append(hasKeys, m.Key != nil)
	}

	if hasKeys = nilIfAllZero(hasKeys); hasKeys == nil {
		keys = nil
	}
	return []any{queues, nilIfAllZero(expires), keys, hasKeys, payloads}
}
