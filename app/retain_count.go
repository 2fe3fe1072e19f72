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
	items        []int64
	leases       []inbox.Lease
	spared       []int64       // items over the limit that stay, ascending (RET-6)
	sparedLeases []inbox.Lease // on these
	passed       int64         // the last item that the count limit has removed or spared; 0 for none
	full         bool          // it has looked at as many items as a publish may remove
}

// sparing reports whether the count limit removes items around dead letters and waiting jobs. It also
// does while another owner's higher limit applies in place of the publisher's own (RET-5.2, RET-6).
func (t trim) sparing() bool {
	return t.limits.sparing || len(t.held.Over(t.limits.Retention)) > 0
}

// excess returns how many items after the spared ones are over the limits of all owners.
func (t trim) excess(r storage.Reader, s retention.Spared) (int64, error) {
	count := t.count - s.Count
	excess := min(t.limits.Excess(count), int64(t.most-len(t.gone)))
	return unheld(r, t.queue, t.held.Over(t.limits.Retention), t.gone, s.Through, count, excess, t.now)
}

// choose returns the items that are gone, and what the count limit makes of the excess oldest ones after an id.
func (t trim) choose(r storage.Reader, after, excess int64, readers []inbox.QueueReader) (chosen removal, err error) {
	oldest, err := t.oldest(r, after, excess, readers)
	if err != nil || len(t.gone)+len(oldest) == 0 {
		return chosen, err
	}
	leases, err := r.LeasesOn(slices.Concat(t.gone, oldest))
	if err != nil {
		return chosen, err
	}
	removed, spared := retention.SplitOldest(oldest, leases, readers, t.sparing(), t.now)
	sifted := len(removed) + len(spared)
	chosen = removal{items: slices.Concat(t.gone, removed), spared: spared, full: len(t.gone)+sifted >= t.most}
	slices.Sort(chosen.items)
	if sifted > 0 {
		chosen.passed = oldest[sifted-1]
	}
	chosen.leases, chosen.sparedLeases = leasesAmong(leases, chosen.items), leasesAmong(leases, spared)
	return chosen, nil
}

// leasesAmong returns those of the leases that are on the items, which are ascending.
func leasesAmong(leases []inbox.Lease, items []int64) (among []inbox.Lease) {
	for _, l := range leases {
		if _, found := slices.BinarySearch(items, l.Item); found {
			among = append(among, l)
		}
	}
	return among
}

// oldest returns at most n items after an id that all subscribers have passed, and that are not gone.
func (t trim) oldest(r storage.Reader, after, n int64, readers []inbox.QueueReader) (items []int64, err error) {
	if n == 0 {
		return nil, nil
	}
	newest, err := r.Newest(t.queue)
	floor := inbox.Hold(readers, newest)
	if err != nil || floor <= after {
		return nil, err
	}
	scan := storage.Scan{Queue: t.queue, After: after, Through: floor, Limit: int(n) + len(t.gone), HeadsOnly: true}
	err = r.Scan(scan, func(item inbox.Item) (bool, error) {
		if _, gone := slices.BinarySearch(t.gone, item.ID); !gone {
			items = append(items, item.ID)
		}
		return int64(len(items)) < n, nil
	})
	return items, err
}

// sparedStateName cannot be the name of a failure, because no subscription's name has a slash.
func sparedStateName(queue string) string { return inbox.FailurePrefix + "spared/" + queue }

func loadSpared(r storage.Reader, queue string, now int64) (s retention.Spared, _ error) {
	states := asStateReader(r)
	if states == nil {
		return retention.NewSpared(now), nil
	}
	state, err := states.State(sparedStateName(queue))
	if json.Unmarshal(state.Data, &s) != nil {
		return retention.NewSpared(now), err
	}
	return s.ValidAt(now), err
}

func storeSpared(tx storage.Writer, queue string, s retention.Spared) error {
	states := asStateWriter(tx)
	if states == nil {
		return nil
	}
	return states.PutState(inbox.State{Name: sparedStateName(queue), Version: 1, Data: []byte(domain.JSON(s)), ExpiresAt: s.Until()})
}
