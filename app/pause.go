package app

import (
	"context"
	"strings"

	"github.com/tundish-go/tundish/app/internal/txn"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/worker"
)

// dropOutdatedPause removes the pause of a subscription that stops leasing its items. It also does so for one that
// begins to, because an earlier release leaves the pause behind when it deletes a subscription. old is the zero
// value for a new subscription.
func dropOutdatedPause(tx txn.Writer, name string, old inbox.Subscription, rules inbox.Rules) error {
	if old.Broken != "" || worker.CanPause(old.Rules) == worker.CanPause(rules) {
		return nil
	}
	return txn.RemovePause(tx, name)
}

// PausedSubscriptions implements [private.Inbox].
func (p privateAPI) PausedSubscriptions(ctx context.Context) (names []string, err error) {
	err = p.in.store.View(ctx, func(r txn.Reader) error {
		names = nil
		pauses, err := r.States(worker.PausePrefix)
		for _, pause := range pauses {
			sub, _, err := r.Subscription(strings.TrimPrefix(pause.Name, worker.PausePrefix))
			if err != nil {
				return err
			}
			if worker.CanPause(sub.Rules) {
				names = append(names, sub.Name)
			}
		}
		return err
	})
	return names, err
}
