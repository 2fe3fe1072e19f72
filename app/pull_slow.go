package app

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/tundish-go/tundish/app/internal/selection"
	"github.com/tundish-go/tundish/app/internal/txn"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// slowItem is an item for whose expressions a pull had too little time.
type slowItem struct {
	bound inbox.BoundSubscription
	id    int64
}

// slowItemKeep is how long the record of a slow item lasts after its last timeout.
const slowItemKeep = 7 * 24 * time.Hour

// lateRecordTime is how long a pull that has missed its deadline may still wait to store its timeouts.
const lateRecordTime = 20 * time.Millisecond

// slowItems returns how the window of a binding treats slow items. Only a pull like that of a hook, which runs often
// and must end soon, leaves one untried.
func (p *pullRun) slowItems(ctx context.Context, r txn.Reader, b inbox.BoundSubscription) (slow selection.SlowItems) {
	hasExpressions := b.Subscription.Rules.Filter != "" || b.Subscription.Rules.Template != ""
	if !hasExpressions {
		return slow
	}

	slow.Note = func(id int64, hasTimedOut bool) { p.noteSlowItem(b, id, hasTimedOut) }
	if _, hasDeadline := ctx.Deadline(); hasDeadline && p.pull.Due && p.timeouts != nil {
		slow.Left = sync.OnceValues(func() (int64, error) { return p.itemToLeave(r, b) })
	}
	return slow
}

// itemToLeave returns the item that a hook does not try for a binding, or 0 (PULL-15.13).
func (p *pullRun) itemToLeave(r txn.Reader, b inbox.BoundSubscription) (int64, error) {
	state, err := txn.CurrentState(r, inbox.SlowItemState(b.Binding), p.now)
	if record := inbox.ParseSlowItem(state.Data); err == nil && record.IsLeft(b.Subscription.Rules, p.now) {
		return record.Item, nil
	}
	return 0, err
}

// noteSlowItem notes that a binding's window ends before an item. hasTimedOut is false if it was left untried.
func (p *pullRun) noteSlowItem(b inbox.BoundSubscription, id int64, hasTimedOut bool) {
	if p.pull.Due {
		p.skip(b.Subscription.Name, fmt.Sprintf("its filter or template needs more time for item %d than this pull has, so that item stays unread", id))
	}
	if hasTimedOut && p.timeouts != nil {
		p.timeouts[b.Subscription.Name] = slowItem{bound: b, id: id}
	}
}

// recordTimeouts stores the pull's timeouts, for later pulls and for status. It ignores errors, because the items
// are then merely tried again.
func (p *pullRun) recordTimeouts(ctx context.Context) {
	if len(p.timeouts) == 0 {
		return
	}
	if ctx.Err() != nil { // otherwise an expression that cannot be interrupted would fail every hook
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(context.WithoutCancel(ctx), lateRecordTime)
		defer cancel()
	}

	_ = p.in.store.Update(ctx, func(tx txn.Writer) error {
		now := p.in.now()
		for _, slow := range p.timeouts {
			old, err := txn.CurrentState(tx, inbox.SlowItemState(slow.bound.Binding), now)
			if err != nil {
				return err
			}
			record := inbox.ParseSlowItem(old.Data).AfterTimeout(slow.bound, slow.id, now)
			change := StateChange{Name: old.Name, Keep: slowItemKeep, Data: func([]int64) ([]byte, error) { return []byte(domain.JSON(record)), nil }}
			if _, err := change.replace(tx, old, nil, now); err != nil {
				return err
			}
		}
		return nil
	})
}
