package app

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// PurgePlan says what a purge would remove.
type PurgePlan struct {
	Purged
	Bytes  int64    // size of the items' payloads and keys
	Unread []Unread // readers that would lose items, by subscription, then subscriber
}

// Unread says how many items a reader would lose, before filtering. Under share all,
// items that were shown count as read. Parked items do not count.
type Unread struct {
	Subscription string `json:"subscription"`
	Subscriber   string `json:"subscriber"` // empty under share one
	Items        int64  `json:"items"`      // not delivered yet, or to be delivered again
	Leased       int64  `json:"leased"`     // leased now and not acked; 0 under share all
}

// PlanPurge returns what a purge would remove now. It changes nothing.
func (in *Inbox) PlanPurge(ctx context.Context, p Purge) (plan PurgePlan, err error) {
	err = in.store.View(ctx, func(r storage.Reader) error {
		plan, err = p.plan(r, in.now())
		return err
	})
	return plan, err
}

func (p Purge) plan(r storage.Reader, now int64) (plan PurgePlan, err error) {
	readers, err := readersOf(r, p.Queue)
	if err != nil {
		return plan, err
	}
	top, err := r.Newest(p.Queue)
	if err != nil {
		return plan, err
	}
	t := purgeImpact{r: r, readers: readers, now: now, of: map[reader]Unread{}}
	for after := int64(0); ; {
		ids, err := p.some(r, after, top)
		if err != nil {
			return plan, err
		}
		if len(ids) == 0 {
			break
		}
		if err := t.add(ids); err != nil {
			return plan, err
		}
		plan.Items, after = plan.Items+int64(len(ids)), ids[len(ids)-1]
	}
	plan.Unread = slices.SortedFunc(maps.Values(t.of), func(a, b Unread) int {
		return cmp.Or(cmp.Compare(a.Subscription, b.Subscription), cmp.Compare(a.Subscriber, b.Subscriber))
	})
	if plan.Bytes, err = p.bytes(r, top); err != nil || p.Before != 0 {
		return plan, err
	}
	err = r.Scheduled(storage.ScheduleQuery{Queue: p.Queue, HeadsOnly: true}, func(inbox.Scheduled) (bool, error) {
		plan.Scheduled++
		return true, nil
	})
	return plan, err
}

// readersOf returns the subscriptions of a queue with their bindings.
func readersOf(r storage.Reader, queue string) (readers []inbox.QueueReader, err error) {
	if server := asBulkTx(r); server != nil {
		return server.Readers(queue)
	}
	subs, err := r.SubscriptionsOn(queue)
	if err != nil {
		return nil, err
	}
	for _, sub := range subs {
		bindings, err := r.Bindings(sub.Name)
		if err != nil {
			return nil, err
		}
		readers = append(readers, inbox.QueueReader{Subscription: sub, Bindings: bindings})
	}
	return readers, nil
}

// reader is a subscriber, or under share one a subscription.
type reader struct{ subscription, subscriber string }

// purgeImpact counts the items that readers would lose.
type purgeImpact struct {
	r       storage.Reader
	readers []inbox.QueueReader
	now     int64
	of      map[reader]Unread
}

func (t purgeImpact) add(ids []int64) error {
	acks, err := t.r.Acks(ids)
	if err != nil {
		return err
	}
	leases, err := t.r.LeasesOn(ids)
	if err != nil {
		return err
	}
	state := t.leases(leases)
	for _, loss := range inbox.Losses(t.readers, ids, acks, leases) {
		who, kind := reader{loss.Subscription, loss.Subscriber}, unread
		if loss.Certain {
			kind = state[leasedItem{loss.Subscription, loss.Item}]
		}
		sum := t.of[who]
		sum.Subscription, sum.Subscriber = who.subscription, who.subscriber
		switch kind {
		case exhausted: // its last lease has ended, so it is parked
			continue
		case held:
			sum.Leased++
		default:
			sum.Items++
		}
		t.of[who] = sum
	}
	return nil
}

// A leasedItem is an item that a subscription has leased. Its leaseState says what has
// happened to the lease.
type (
	leasedItem struct {
		subscription string
		item         int64
	}
	leaseState uint8
)

const (
	unread leaseState = iota // given back, or the lease has ended
	held
	exhausted // the last lease has ended
)

func (t purgeImpact) leases(leases []inbox.Lease) map[leasedItem]leaseState {
	rules := make(map[string]inbox.Rules, len(t.readers))
	for _, r := range t.readers {
		rules[r.Subscription.Name] = r.Subscription.Rules
	}
	state := make(map[leasedItem]leaseState, len(leases))
	for _, l := range leases {
		switch {
		case l.Held(t.now):
			state[leasedItem{l.Subscription, l.Item}] = held
		case l.IsParked(rules[l.Subscription], t.now):
			state[leasedItem{l.Subscription, l.Item}] = exhausted
		}
	}
	return state
}

// bytes returns the size of the items that would be removed.
func (p Purge) bytes(r storage.Reader, top int64) (sum int64, err error) {
	if top == 0 {
		return 0, nil
	}
	err = r.Scan(storage.Scan{Queue: p.Queue, Through: top}, func(item inbox.Item) (bool, error) {
		if p.Before == 0 || item.CreatedAt < p.Before {
			sum += int64(len(item.Payload))
			if item.Key != nil {
				sum += int64(len(*item.Key))
			}
		}
		return true, nil
	})
	return sum, err
}
