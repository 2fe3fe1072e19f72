package app

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/retention"
	"github.com/tundish-go/tundish/ports/storage"
)

// insert turns due messages into items, runs put and applies retention, under one write
// lock. Usually that is one transaction. If unread items would be removed, it rolls
// back, runs the filters on a snapshot, and starts again.
func (in *Inbox) insert(ctx context.Context, queue string, bytes int, put func(storage.Writer, int64) (int, error)) error {
	return in.insertAll(ctx, bytes, insertion{queue: queue, put: put})
}

// insertion puts items into a queue, and returns their number.
type insertion struct {
	queue       string
	put         func(tx storage.Writer, now int64) (int, error)
	allowsSteps bool // the default limit may wait for its next step (RET-7)
}

// insertAll is insert for several queues. It starts again at most once for each.
func (in *Inbox) insertAll(ctx context.Context, bytes int, parts ...insertion) error {
	_, err := in.insertChosen(ctx, bytes, func() []insertion { return parts })
	return err
}

// insertChosen is insertAll for parts that are chosen under the lock. rolledBack says that one of
// them failed, before the commit.
func (in *Inbox) insertChosen(ctx context.Context, bytes int, take func() []insertion) (rolledBack bool, err error) {
	var parts []insertion
	var results []*filterResults
	for {
		var last *filterResults
		var found []retentionResult
		err := in.updateWithStates(ctx, func(tx storage.Writer) (err error) {
			if parts == nil {
				parts = take()
			}
			for i := 0; i < len(parts) && err == nil; i++ {
				if i == len(results) {
					results = append(results, &filterResults{evaluators: map[string]*evaluator{}})
				}
				last = results[i]
				var r retentionResult
				if r, err = in.insertPart(tx, bytes, parts[i], last); r.queue != "" {
					found = append(found, r)
				}
			}
			rolledBack = err != nil && !errors.Is(err, errNotEvaluated)
			return err
		})
		if err == nil {
			in.retentionCache.record(found)
			in.warnOfLosses(ctx, found)
		}
		if !errors.Is(err, errNotEvaluated) {
			return rolledBack, err
		}
		if err := in.runFilters(ctx, last); err != nil {
			return true, err
		}
	}
}

func (in *Inbox) insertPart(tx storage.Writer, bytes int, part insertion, v *filterResults) (retentionResult, error) {
	now := in.now()
	released, err := releaseScheduled(tx, part.queue, bytes, now)
	if err != nil {
		return retentionResult{}, err
	}
	stored, err := part.put(tx, now)
	if err != nil || len(released)+stored == 0 {
		return retentionResult{}, err
	}
	t, err := in.newTrim(tx, part.queue, now, released, inbox.Removal(len(released)+stored))
	if err != nil {
		return retentionResult{}, err
	}
	last, running := in.retentionCache.lookup(part.queue, now)
	done := retentionResult{queue: part.queue, now: now, limits: t.limits, remembered: t.held, step: last.step}
	waits := part.allowsSteps && running && t.limits.inSteps && len(t.held)+len(last.remembered) == 0
	if !waits {
		done.step = step{}
	} else if len(t.gone) == 0 && t.count <= retention.Ceiling(last.left) {
		return done, nil
	}
	done.loss, done.step, err = in.retain(tx, t, done.step, v)
	return done, err
}

// newTrim prepares the removal of at most so many items: those over the queue's limits (RET-1,
// RET-2, RET-4) and those that have expired (TIME-8). It keeps items that were just released,
// because no snapshot has them yet, and filters could not look at them.
func (in *Inbox) newTrim(tx storage.Writer, queue string, now int64, released []int64, most int) (t trim, err error) {
	t = trim{queue: queue, limits: in.limitsOf(queue), now: now, most: most}
	if t.held, err = in.rememberLimits(tx, queue, t.limits.Retention); err != nil {
		return t, err
	}
	over, err := expiredItems(tx, queue, now, released, most)
	if err != nil || t.limits.Retention == (inbox.Retention{}) && len(over) == 0 {
		return t, err
	}
	old, err := agedItems(tx, queue, t.limits.Retention, now, most)
	if err != nil {
		return t, err
	}
	t.gone = union(old, over, most)
	t.count, err = tx.Count(queue)
	t.count -= int64(len(t.gone))
	return t, err
}

// retain removes items. Last is the step before it in this second.
func (in *Inbox) retain(tx storage.Writer, t trim, last step, v *filterResults) (_ loss, next step, _ error) {
	excess, err := t.excess(tx, retention.Spared{})
	if err != nil || len(t.gone) == 0 && excess == 0 {
		last.left = t.count
		return loss{}, last, err
	}
	readers, err := parkInQueue(tx, t.queue, t.now)
	if err != nil {
		return loss{}, next, err
	}
	var spared retention.Spared
	if t.sparing() && excess > 0 && len(readers) > 0 {
		if spared, err = loadSpared(tx, t.queue, t.now); err == nil && spared.Count > 0 {
			excess, err = t.excess(tx, spared)
		}
		if err != nil {
			return loss{}, next, err
		}
	}

	after := spared.Through
	if last.spared == spared.Through {
		after = max(after, last.through)
	}
	r, err := t.choose(tx, after, excess, readers)
	if err == nil && len(r.spared) > 0 {
		spared = spared.With(r.spared, r.sparedLeases, t.now)
		err = storeSpared(tx, t.queue, spared)
	}
	next = step{through: max(after, r.passed), spared: spared.Through}
	if !r.full {
		next.left = t.count + int64(len(t.gone)-len(r.items))
	}
	if err != nil || len(r.items) == 0 {
		return loss{}, next, err
	}
	return t.loss(r, readers), next, in.remove(tx, t.queue, t.now, r, readers, v)
}

// agedItems returns at most so many ids of items that are too old, ascending.
func agedItems(tx storage.Reader, queue string, limits inbox.Retention, now int64, most int) ([]int64, error) {
	before, ok := limits.AgedBefore(now)
	if !ok {
		return nil, nil
	}
	return tx.Older(queue, before, most)
}

// remove counts the losses, deletes the items, and moves the positions.
func (in *Inbox) remove(tx storage.Writer, queue string, now int64, r removal, readers []inbox.QueueReader, v *filterResults) error {
	removed, leases := r.items, r.leases
	acks, err := tx.Acks(removed)
	if err != nil {
		return err
	}
	losses := inbox.Losses(readers, removed, acks, leases)
	if err := v.requireResults(in, now, readers, losses); err != nil {
		return err
	}
	before := cloneReaders(readers)
	inbox.Drop(readers, losses, v.matches)
	if err := forgetFailures(tx, leases...); err != nil {
		return err
	}
	if err := tx.Remove(queue, removed); err != nil {
		return err
	}
	if err := advancePositions(tx, queue, removed, readers); err != nil {
		return err
	}
	return putChangedReaders(tx, before, readers)
}

func cloneReaders(readers []inbox.QueueReader) []inbox.QueueReader {
	before := slices.Clone(readers)
	for i := range before {
		before[i].Bindings = slices.Clone(before[i].Bindings)
	}
	return before
}

// advancePositions moves the positions that are before a removed item (RET-2).
func advancePositions(tx storage.Reader, queue string, removed []int64, readers []inbox.QueueReader) error {
	moved, err := newPositions(tx, queue, removed, readers)
	if err != nil {
		return err
	}
	for i := range readers {
		readers[i].Subscription.Scan = moved[readers[i].Subscription.Scan]
		for j := range readers[i].Bindings {
			b := &readers[i].Bindings[j]
			from := b.Position
			b.Position = moved[from]
			if b.Position != from && readers[i].Subscription.Rules.Select == inbox.LatestPerKey {
				b.Judged = inbox.Span{} // it was about the item that is gone
			}
		}
	}
	return nil
}

// newPositions returns the new value for each position of the readers. All positions before the same
// kept item need one query.
func newPositions(tx storage.Reader, queue string, removed []int64, readers []inbox.QueueReader) (_ map[int64]int64, err error) {
	moved := map[int64]int64{}
	for _, r := range readers {
		moved[r.Subscription.Scan] = r.Subscription.Scan
		for _, b := range r.Bindings {
			moved[b.Position] = b.Position
		}
	}
	next := int64(-1) // the first kept item after the position; 0 if there is none
	for _, position := range slices.Sorted(maps.Keys(moved)) {
		if position >= removed[len(removed)-1] {
			break
		}
		if next != 0 && position >= next {
			if next, err = tx.NextAfter(queue, position); err != nil {
				return nil, err
			}
		}
		moved[position] = inbox.Advance(position, removed, next)
	}
	return moved, nil
}

func putChangedReaders(tx storage.Writer, before, after []inbox.QueueReader) error {
	for i := range after {
		if after[i].Subscription != before[i].Subscription {
			if err := tx.PutProgress(after[i].Subscription); err != nil {
				return err
			}
		}
		for j, b := range after[i].Bindings {
			if b != before[i].Bindings[j] {
				if err := tx.PutBinding(b); err != nil {
					return err
				}
			}
		}
	}
	return nil
}
