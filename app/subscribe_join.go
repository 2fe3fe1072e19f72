package app

import (
	"github.com/tundish-go/tundish/app/internal/txn"
	"github.com/tundish-go/tundish/domain/advice"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/ruleflags"
)

// checkJoin returns an [*advice.JoinError] if a subscribe would change a rule unasked (CMD-2.13). named has the
// flags of the rules that the caller has given. Rules that are missing or cannot be used may be set by anyone.
func checkJoin(r txn.Reader, s Subscribe, named []string, stored inbox.Subscription) error {
	if stored.Name == "" || stored.Broken != "" {
		return nil
	}
	_, isBound, err := r.Bound(s.Name, s.Subscriber)
	if err != nil {
		return err
	}

	join := ruleflags.Join{Stored: stored.Rules, Next: *s.Rules, Named: named, IsNew: !isBound}
	if unasked, _ := join.Unasked(); len(unasked) == 0 {
		return nil
	}
	return &advice.JoinError{Caller: r.Caller(), Name: s.Name, Subscriber: s.Subscriber, Join: join}
}
