package app

import (
	"cmp"
	"context"
	"errors"
	"log/slog"

	"github.com/tundish-go/tundish/app/internal/txn"
	"github.com/tundish-go/tundish/domain/inbox"
)

var errSubscriptionExists = errors.New("the subscription exists")

// CreateSubscription implements [private.Inbox].
func (p privateAPI) CreateSubscription(ctx context.Context, name, subscriber string, rules inbox.Rules, log *slog.Logger) error {
	_, err := p.in.subscribe(ctx, Subscribe{Name: name, Subscriber: subscriber, Rules: &rules}, &orderSwitch{}, func(r txn.Reader) (string, error) {
		_, exists, err := r.Subscription(name)
		if exists {
			err = cmp.Or(err, errSubscriptionExists)
		}
		return name, err
	})
	switch {
	case errors.Is(err, errSubscriptionExists):
		return nil
	case err == nil:
		p.in.warnOfFinishedItems(ctx, &Consumer{Subscription: name, Queue: rules.Queue, Filter: rules.Filter, Log: log})
	}
	return err
}
