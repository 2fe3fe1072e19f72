package app

import (
	"encoding/json"
	"slices"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/retention"
	"github.com/tundish-go/tundish/ports/storage"
)

// trim applies the count limit of a queue.
type trim struct {
	queue  string
	limits queueLimits
	held   inbox.HeldLimits
	now    int64
	gone   []int64 // items that are too old or have expired, ascending
	count  int64   // of the others
	most   int     // items to remove, with those that are gone
}

// removal has items to remove, ascending, and the leases on them.
type removal struct {
	items  []int64
	leases []inbox.Lease
	full   bool // it has looked at as many items as a publish may remove
}

// excess returns how many items after the spared ones are over the limits of all owners.
func (t trim) excess(r storage.Reader, s retention.Spared) (int64, error) {
	count := t.count - s.Count
	excess := min(t.limits.Excess(count), int64(t.most-len(t.gone)))
	return unheld(r, t.queue, t.held.Over(t.limits.Retention), t.gone, s.Through, count, excess, t.now)
}

// choose returns the items that are gone, and at most excess of the oldest after the spared ones
// that no subscriber holds back.
func (t trim) choose(r storage.Reader, s retention.Spared, excess int64, readers []inbox.QueueReader) (chosen removal, err error) {
	chosen.items = slices.Clone(t.gone)
	var newest int64
	if excess > 0 {
		if newest, err = r.Newest(t.queue); err != nil {
			return chosen, err
		}
	}
	if hold := inbox.Hold(readers, newest); hold > s.Through {
		scan := storage.Scan{Queue: t.queue, After: s.Through, Through: hold, Limit: int(excess) + len(t.gone), HeadsOnly: true}
		err = r.Scan(scan, func(item inbox.Item) (bool, error) {
			if _, found := slices.BinarySearch(t.gone, item.ID); !found {
				chosen.items = append(chosen.items, item.ID)
				excess--
			}
			return excess > 0, nil
		})
	}
	if err != nil || len(chosen.items) == 0 {
		return chosen, err
	}
	slices.Sort(chosen.items)
	chosen.full = len(chosen.items) >= t.most
	chosen.leases, err = r.LeasesOn(chosen.items)
	return chosen, err
}

// deadLetters returns those of the chosen items that the limit spares.
func (t trim) deadLetters(chosen removal) map[int64]bool {
	return t.parked(chosen, func(l inbox.Lease) bool { return t.limits.byDefault && retention.Spares(l, t.now) })
}

// parked returns the items that the count limit has chosen, and that have such a parked lease.
func (t trim) parked(chosen removal, such func(inbox.Lease) bool) map[int64]bool {
	dead := map[int64]bool{}
	for _, l := range chosen.leases {
		if _, gone := slices.BinarySearch(t.gone, l.Item); !gone && l.Parked && such(l) {
			dead[l.Item] = true
		}
	}
	return dead
}

// chooseAroundDeadLetters is choose for a queue whose oldest items include dead letters (RET-6).
func (t trim) chooseAroundDeadLetters(tx storage.Writer, readers []inbox.QueueReader) (removal, error) {
	s, err := loadSpared(tx, t.queue, t.now)
	if err != nil {
		return removal{}, err
	}
	excess, err := t.excess(tx, s)
	if err != nil {
		return removal{}, err
	}
	chosen, err := t.choose(tx, s, excess, readers)
	dead := t.deadLetters(chosen)
	if err != nil || len(dead) == 0 {
		return chosen, err
	}
	for item := range dead {
		s.Through, s.Count = max(s.Through, item), s.Count+1
	}
	chosen.items = slices.DeleteFunc(chosen.items, func(item int64) bool { return dead[item] })
	chosen.leases = slices.DeleteFunc(chosen.leases, func(l inbox.Lease) bool { return dead[l.Item] })
	return chosen, storeSpared(tx, t.queue, s)
}

// sparedName cannot be the name of a failure, because no subscription's name has a slash.
func sparedName(queue string) string { return inbox.FailurePrefix + "spared/" + queue }

func loadSpared(r storage.Reader, queue string, now int64) (s retention.Spared, _ error) {
	states := asStateReader(r)
	if states == nil {
		return retention.Spared{Since: now}, nil
	}
	state, err := states.State(sparedName(queue))
	if json.Unmarshal(state.Data, &s) != nil {
		return retention.Spared{Since: now}, err
	}
	return s.At(now), err
}

func storeSpared(tx storage.Writer, queue string, s retention.Spared) error {
	states := asStateWriter(tx)
	if states == nil {
		return nil
	}
	return states.PutState(inbox.State{Name: sparedName(queue), Version: 1, Data: []byte(domain.JSON(s)), ExpiresAt: s.Until()})
}
