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
		if err != nil {
			return err
		}

		isPrompt := message.Key != nil && *message.Key == record.ID // see SendPrompt
		if !found || isPrompt {
			return nil
		}
		return freeDedupes(tx, []inbox.Dedupe{record}, p.in.now())
	})
}

// DeleteUnusedMailbox implements [private.Inbox].
func (p privateAPI) DeleteUnusedMailbox(ctx context.Context, mailbox string) error {
	isDeleted := false
	err := p.in.store.Update(ctx, func(tx txn.Writer) error {
		isDeleted = false
		sub, exists, err := tx.Subscription(mailbox)
		if err != nil || !exists {
			return err
		}
		if isUnused, err := isUnusedMailbox(tx, mailbox); err != nil || !isUnused {
			return err
		}

		isDeleted = true
		_, err = deleteSubscription(tx, sub)
		return err
	})
	if err != nil || !isDeleted {
		return err
	}
	return p.in.eraseDeleted(ctx)
}

// isUnusedMailbox reports whether a mailbox has no message, not even a scheduled one, and has never had a reader.
func isUnusedMailbox(r txn.Reader, mailbox string) (bool, error) {
	owner := inbox.MailboxOwner(mailbox)
	if messages, err := r.Count(mailbox); err != nil || messages > 0 {
		return false, err
	}
	if isScheduled, err := hasScheduledMail(r, owner); err != nil || isScheduled {
		return false, err
	}
	return isUnknownReader(r, owner)
}
