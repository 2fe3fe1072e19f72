package app

import (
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
