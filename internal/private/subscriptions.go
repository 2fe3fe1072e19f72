package private

import (
	"context"

	"github.com/tundish-go/tundish/internal/domain/advice"
	"github.com/tundish-go/tundish/internal/domain/ruleflags"
)

// Subscriptions is the part of [Inbox] that changes the rules of subscriptions, and advises on them.
type Subscriptions[Subscribed any] interface {
	// ChangeRules is app.Inbox.Subscribe with the stored rules after a change. It reads and replaces them in one
	// transaction. An empty subscriber binds nobody (CMD-2.7).
	ChangeRules(ctx context.Context, name, subscriber string, change ruleflags.Change) (Subscribed, error)
	// FirstPassedOver returns the oldest item behind a subscriber's position that the subscription's filter matches
	// and oldFilter does not. It returns 0 if it finds none in the time of VIEW-9.6.
	FirstPassedOver(ctx context.Context, name, subscriber, oldFilter string) (int64, error)
	// OldestItem returns the lowest id that a new subscription to a queue can get, or 0.
	OldestItem(ctx context.Context, queue string) (int64, error)
	// SetCaller says for whom the remedies of errors are worded. Call it before the inbox is used (SURE-7).
	SetCaller(caller advice.Caller)
}
