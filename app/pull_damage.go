package app

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/tundish-go/tundish/app/internal/txn"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// maxDamageSearch is how many of a reader's unread items are searched for a damaged one.
const maxDamageSearch = 2000

// explainDamage adds the command that skips a damaged item to a pull's error (SURE-6). It returns err
// unchanged if that has another cause, or if the damage is not in the unread items.
func (p *pullRun) explainDamage(ctx context.Context, err error) error {
	if domain.CodeOf(err) != domain.Corrupt {
		return err
	}

	var bound []inbox.BoundSubscription
	_ = p.in.store.View(ctx, func(r txn.Reader) (err error) { // without bindings there is nothing to add
		bound, err = r.BoundBy(p.pull.Subscriber)
		return err
	})

	for _, b := range bound {
		if !p.pull.Due && b.Subscription.Name != p.pull.Subscription {
			continue
		}
		if found := p.in.findDamage(ctx, b); found.first != 0 {
			text := fmt.Sprintf("item %d is damaged", found.first)
			if found.last != found.first {
				text = fmt.Sprintf("the items from %d to %d are damaged", found.first, found.last)
			}
			return &domain.Error{Code: domain.Corrupt, Text: text, Err: err, Remedy: p.skipRemedy(b, found)}
		}
	}
	return err
}

// damage is a run of a reader's unread items that cannot be read. It is empty if first is 0.
type damage struct {
	first, last int64
	before      []int64 // the unread items before first
}

// findDamage returns the first run of damaged items. Each step has its own snapshot, because an error may
// end a transaction.
func (in *Inbox) findDamage(ctx context.Context, b inbox.BoundSubscription) (found damage) {
	queue, id := b.Subscription.Rules.Queue, b.Position()
	err := in.store.View(ctx, func(r txn.Reader) error {
		return r.Scan(storage.Scan{Queue: queue, After: id, Limit: maxDamageSearch}, func(item inbox.Item) (bool, error) {
			id, found.before = item.ID, append(found.before, item.ID)
			return true, nil
		})
	})

	for tries := 0; domain.CodeOf(err) == domain.Corrupt && tries < maxDamageSearch; tries++ {
		err = in.store.View(ctx, func(r txn.Reader) (err error) {
			after := id
			id = 0 // it stays so if the queue ends, or if its index is damaged too
			if next, err := r.NextAfter(queue, after); err == nil {
				id = next
			}
			_, _, err = r.Item(id)
			return err
		})

		if id == 0 {
			break
		}
		if domain.CodeOf(err) == domain.Corrupt {
			found.first, found.last = cmp.Or(found.first, id), id
		}
	}
	return found
}

func (p *pullRun) skipRemedy(b inbox.BoundSubscription, found damage) string {
	program, name := cmp.Or(p.pull.Program, inbox.Program), b.Subscription.Name
	flags := fmt.Sprintf("--as %s --to %d", b.Binding.Subscriber, found.last+1)
	command := program + " seek " + name + " " + flags
	if strings.HasPrefix(name, "-") { // IN-4
		command = program + " seek " + flags + " -- " + name
	}
	switch before := found.before; len(before) {
	case 0:
		return "or skip the damaged items with: " + command
	case 1:
		return fmt.Sprintf("or read item %d with show, and then skip it and the damaged items with: %s", before[0], command)
	default:
		return fmt.Sprintf("or read the %d unread items from %d to %d with show, and then skip them and the damaged items with: %s",
			len(before), before[0], before[len(before)-1], command)
	}
}
