package app

import (
	"context"
	"hash/fnv"

	"github.com/tundish-go/tundish/app/internal/txn"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// purgeRange has the items that a purge may remove: those with ids up to newest, except for kept.
type purgeRange struct {
	newest int64
	kept   map[int64]bool // they arrived while the purge was numbering messages
}

// choosePurged returns the items and the numbers of the scheduled messages that a purge removes. It decides from one
// snapshot, because whatever arrives later must stay (CARE-6.1). Messages that await only their ids become items first.
func (in *Inbox) choosePurged(ctx context.Context, p Purge) (items purgeRange, scheduled []int64, _ error) {
	var due dueBacklog
	err := in.store.View(ctx, func(r txn.Reader) (err error) {
		if items.newest, err = r.Newest(p.Queue); err != nil {
			return err
		}
		if p.Before == 0 {
			if scheduled, err = scheduledNumbers(r, p.Queue); err != nil {
				return err
			}
		}
		if in.store.Server != nil {
			due, err = p.readBacklog(r, in.now())
		}
		return err
	})
	if err != nil || len(due.counts) == 0 {
		return items, scheduled, err
	}

	if _, err := in.releaseThrough(ctx, p.Queue, due.last); err != nil {
		return items, scheduled, err
	}
	err = in.store.View(ctx, func(r txn.Reader) (err error) {
		items, err = p.extendRange(r, items.newest, due.counts)
		return err
	})
	return items, scheduled, err
}

// keepsNewItems reports whether items that are created from now on are too young for the purge.
func (p Purge) keepsNewItems(now int64) bool { return p.Before != 0 && p.Before <= now }

// dueBacklog describes the due messages that a purge turns into items, and then removes.
type dueBacklog struct {
	counts contentCounts
	last   place
}

// readBacklog returns the zero dueBacklog unless the purge must remove a message that awaits only its id. A purge of the
// whole queue includes the other due messages, because they are released in the same batches.
func (p Purge) readBacklog(r txn.Reader, now int64) (due dueBacklog, _ error) {
	if p.keepsNewItems(now) {
		return due, nil
	}
	if last, err := lastWaiting(r, p.Queue, now); err != nil || last == (place{}) {
		return due, err
	}

	due.counts = contentCounts{}
	err := r.Scheduled(storage.ScheduleQuery{Queue: p.Queue, DueBy: new(inbox.DueAt(now))}, func(s inbox.Scheduled) (bool, error) {
		if p.Before == 0 || awaitsOnlyItsID(s, now) {
			due.counts[contentOf(s.Released(now))]++
			due.last = placeOf(s)
		}
		return true, nil
	})
	return due, err
}

// extendRange returns the range of the items up to newest, and of the later ones that came from the due messages. Any
// process may have numbered those, between its own publishes, and an item does not record its message. So only its
// content tells it from a new item (LIB-18.5).
func (p Purge) extendRange(r txn.Reader, newest int64, due contentCounts) (purgeRange, error) {
	items := purgeRange{newest: newest, kept: map[int64]bool{}}
	matched := contentCounts{}
	err := r.Scan(storage.Scan{Queue: p.Queue, After: newest}, func(item inbox.Item) (bool, error) {
		if c := contentOf(item); matched[c] < due[c] {
			matched[c]++
			items.newest = item.ID
		} else {
			items.kept[item.ID] = true
		}
		return true, nil
	})
	return items, err
}

// content has the hashes of a message's key and payload.
type content struct{ key, payload uint64 }

// contentCounts has the number of messages with each content.
type contentCounts map[content]int

func contentOf(item inbox.Item) content {
	c := content{payload: hashOf(item.Payload)}
	if item.Key != nil {
		c.key = hashOf([]byte(*item.Key))
	}
	return c
}

func hashOf(data []byte) uint64 {
	hash := fnv.New64a()
	_, _ = hash.Write(data)
	return hash.Sum64()
}
