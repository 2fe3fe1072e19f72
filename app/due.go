package app

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/tundish-go/tundish/app/internal/selection"
	"github.com/tundish-go/tundish/app/internal/txn"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
	"github.com/tundish-go/tundish/ports/storage"
)

// A due message gets its id only when somebody publishes to its queue or reads from it, which may never happen. Reports
// must not write, so they treat it as an item whose id is 0, and which follows all stored items (VIEW-16). This file has
// the queries that they share for that.

// QueuesWithDue is like [Inbox.Queues], but counts due messages as items (VIEW-16.1).
func (in *Internal) QueuesWithDue(ctx context.Context) (queues []inbox.QueueCount, err error) {
	err = in.store.View(ctx, func(r txn.Reader) (err error) {
		queues, err = queuesWithDue(r, in.now())
		return err
	})
	return queues, err
}

func queuesWithDue(r txn.Reader, now int64) ([]inbox.QueueCount, error) {
	due, err := r.DueTotals(inbox.DueAt(now))
	if err != nil {
		return nil, err
	}
	return countItems(r, totalsByQueue(due))
}

// countItems returns the number of stored items and due messages in each queue that has any, sorted by queue.
func countItems(r txn.Reader, due map[string]storage.DueTotal) ([]inbox.QueueCount, error) {
	stored, err := r.Queues()
	if err != nil || len(due) == 0 {
		return stored, err
	}

	counts := make(map[string]int64, len(stored))
	for _, q := range stored {
		counts[q.Queue] = q.Count
	}
	for queue, total := range due {
		counts[queue] += total.Count
	}

	all := make([]inbox.QueueCount, 0, len(counts))
	for _, queue := range slices.Sorted(maps.Keys(counts)) {
		all = append(all, inbox.QueueCount{Queue: queue, Count: counts[queue]})
	}
	return all, nil
}

// nextNotDue returns the time of a queue's first scheduled message that is not due, or 0 if there is none.
func nextNotDue(r txn.Reader, queue string, now int64) (at int64, _ error) {
	dueBy := inbox.DueAt(now)
	query := storage.ScheduleQuery{Queue: queue, After: dueBy.AtMost, HeadsOnly: true}
	err := r.Scheduled(query, func(message inbox.Scheduled) (bool, error) {
		if dueBy.Has(message) { // it was published while the clock was ahead
			return true, nil
		}
		at = message.At
		return false, nil
	})
	return at, err
}

// dueItem returns a due message as reports show it. It counts as created when it became due.
func dueItem(message inbox.Scheduled, now int64) inbox.Item {
	return message.Released(min(message.At, now))
}

// judgeDue runs a compiled filter on a due message, as a pull at now would see it (TIME-2.1).
func judgeDue(ctx context.Context, filter *selection.Evaluator, item inbox.Item, now int64) jobs.FilterOutcome {
	item.CreatedAt = now
	return filter.JudgeScheduled(ctx, item)
}

// dueScan selects due messages of a queue.
type dueScan struct {
	queue      string
	key        *string // only messages with this key; uses an index
	limit      int     // 0 means no limit
	descending bool    // begin with the message that will get its id last
	headsOnly  bool
}

// visit calls yield for the selected messages, as items, until it returns false. The yield function must not use the reader.
func (scan dueScan) visit(r txn.Reader, now int64, yield func(inbox.Item) (more bool)) error {
	yieldItem := func(message inbox.Scheduled) (bool, error) { return yield(dueItem(message, now)), nil }
	isSingleQuery := scan.key == nil && (scan.headsOnly || txn.IsRemote(r))
	if isSingleQuery {
		return r.Scheduled(scan.query(now), yieldItem)
	}

	// A local store would sort the payloads too, so they are read one by one.
	numbers, err := scan.numbers(r, now)
	if err != nil {
		return err
	}
	for _, number := range numbers {
		message, err := scheduledByNumber(r, number)
		if err != nil {
			return err
		}
		if !yield(dueItem(message, now)) {
			break
		}
	}
	return nil
}

func (scan dueScan) query(now int64) storage.ScheduleQuery {
	return storage.ScheduleQuery{
		Queue: scan.queue, DueBy: new(inbox.DueAt(now)), Limit: scan.limit, Descending: scan.descending, HeadsOnly: scan.headsOnly,
	}
}

// numbers returns the numbers of the selected messages, in the order of the scan.
func (scan dueScan) numbers(r txn.Reader, now int64) (numbers []int64, _ error) {
	if scan.key != nil {
		return scan.numbersWithKey(r, now)
	}

	scan.headsOnly = true
	err := r.Scheduled(scan.query(now), func(message inbox.Scheduled) (bool, error) {
		numbers = append(numbers, message.Number)
		return true, nil
	})
	return numbers, err
}

func (scan dueScan) numbersWithKey(r txn.Reader, now int64) (numbers []int64, _ error) {
	withKey, err := r.ScheduledWithKey(scan.queue, *scan.key)
	if err != nil {
		return nil, err
	}
	messages, err := txn.ScheduledHeads(r, withKey)
	if err != nil {
		return nil, err
	}

	slices.SortFunc(messages, func(a, b inbox.Scheduled) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Number, b.Number))
	})
	for _, message := range messages {
		if inbox.DueAt(now).Has(message) {
			numbers = append(numbers, message.Number)
		}
	}
	return scan.cut(numbers), nil
}

// cut applies the scan's direction and limit to numbers that are in the order of release.
func (scan dueScan) cut(numbers []int64) []int64 {
	if scan.descending {
		slices.Reverse(numbers)
	}
	if scan.limit > 0 {
		numbers = numbers[:min(scan.limit, len(numbers))]
	}
	return numbers
}
