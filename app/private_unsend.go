package app

import (
	"context"

	"github.com/tundish-go/tundish/app/internal/txn"
	"github.com/tundish-go/tundish/domain/inbox"
)

// ForgetDedupe implements [private.Inbox].
func (p privateAPI) ForgetDedupe(ctx context.Context, message inbox.Item) error {
	return p.in.store.Update(ctx, func(tx txn.Writer) error {
		record, found, err := tx.DedupeOfItem(message.Queue, message.ID)
		isPrompt := message.Key != nil && *message.Key == record.ID // see SendPrompt
		if err != nil || !found || isPrompt {
			return err
		}
		return freeDedupes(tx, []inbox.Dedupe{record}, p.in.now())
	})
}
