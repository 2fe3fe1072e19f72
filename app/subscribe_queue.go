package app

import (
	"context"

	"github.com/tundish-go/tundish/app/internal/txn"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/ruleflags"
)

// SubscribeToQueue is like [Inbox.Subscribe] with rules for the queue change.Values.Queue, but it can also name a rule
// whose value is zero. It ignores s.Rules.
func (in *Internal) SubscribeToQueue(ctx context.Context, s Subscribe, change ruleflags.Change) (Subscribed, error) {
	// The named rules may be valid only together with kept ones. A snapshot tells, and creates no database.
	outcome := change.OnQueue(inbox.Subscription{}, false)
	if outcome.Rules.Check() != nil {
		var err error
		if outcome, err = in.PlanRules(ctx, s.Name, change); err != nil {
			return Subscribed{}, err
		}
	}
	if err := in.checkRuleDurations(ctx, change.Apply(inbox.Rules{})); err != nil {
		return Subscribed{}, err
	}

	s.Rules = &outcome.Rules
	return in.subscribe(ctx, subscribeCall{Subscribe: s, change: &change}, &orderSwitch{mayTurnOff: true}, s.keepName)
}

// PlanRules returns the rules that SubscribeToQueue would store. It does not validate them.
func (in *Internal) PlanRules(ctx context.Context, name string, change ruleflags.Change) (outcome ruleflags.Outcome, err error) {
	if inbox.CheckSubscription(name) != nil { // nothing is stored under such a name
		return change.OnQueue(inbox.Subscription{}, false), nil
	}
	err = in.store.View(ctx, func(r txn.Reader) error {
		stored, _, err := r.Subscription(name)
		if err != nil {
			return err
		}
		outcome, err = planRules(r, stored, change)
		return err
	})
	return outcome, err
}

// planRules returns the outcome of a call that names a queue. For a new subscription, stored is the zero value.
func planRules(r txn.Reader, stored inbox.Subscription, change ruleflags.Change) (ruleflags.Outcome, error) {
	if stored.Name == "" {
		return change.OnQueue(stored, false), nil
	}
	marks, err := readWorkerMarks(r, stored.Name)
	if err != nil {
		return ruleflags.Outcome{}, err
	}
	return change.OnQueue(stored, marks.showWorker()), nil
}

// settleRules sets *s.Rules to the outcome of s.change, or refuses the call. It runs under the write lock, where stored
// is current.
func settleRules(r txn.Reader, s subscribeCall, stored inbox.Subscription) (ruleflags.Outcome, error) {
	outcome, err := planRules(r, stored, *s.change)
	if err != nil {
		return outcome, err
	}
	*s.Rules = outcome.Rules
	if err := r.Caller().CheckRules(outcome.Rules); err != nil {
		return outcome, err
	}
	return outcome, checkJoin(r, s.Subscribe, s.change.Names, stored)
}
