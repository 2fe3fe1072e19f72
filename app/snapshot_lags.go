package app

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app/internal/cputime"
	"github.com/tundish-go/tundish/app/internal/selection"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
	"github.com/tundish-go/tundish/ports/storage"
)

// A lag begins as a total that the store counts without reading the items. What [jobs.Facts.IsUnread] does not
// count is then subtracted: an index finds the expired items, and a walk those that the filter rejects.

// All filters of one overview share these time limits (VIEW-9.6). No single reader gets more than
// half of them.
const (
	overviewCPUTime  = 400 * time.Millisecond // processor time
	overviewWallTime = 2 * time.Second        // wall-clock time
)

// lag says how far a position is behind.
type lag struct {
	unread, age int64 // the number of unread items, and the age of the oldest in seconds
	rejected    int64 // items that the filter rejects; unread does not include them
	isBound     bool  // unread may be too high
	filterFails bool  // on one of the unread items
	isErrorOver bool  // the filter's last error is no longer reported (VIEW-9.9)
}

// plus adds the items of another lag.
func (l lag) plus(more lag) lag {
	l.rejected += more.rejected
	if more.unread > 0 {
		l.unread += more.unread
		l.age = max(l.age, more.age)
		l.isBound = l.isBound || more.isBound
		l.filterFails = l.filterFails || more.filterFails
	}
	return l
}

// correctedFor subtracts an item that l has counted, unless it is unread.
func (l lag) correctedFor(facts jobs.Facts) lag {
	switch state := facts.State(); {
	case facts.IsUnread():
		l.age = max(l.age, facts.Now-facts.Item.CreatedAt)
		l.filterFails = l.filterFails || state == jobs.FilterError
	case state == jobs.Rejected:
		l.unread--
		l.rejected++
	default:
		l.unread--
	}
	return l
}

// position identifies the readers of a subscription who have the same items before them.
type position struct {
	subscription string
	after        int64
	isOwnMailbox bool // its pulls skip the messages that the owner has answered
	hasLastError bool
}

func positionOf(reader inbox.BoundSubscription) position {
	sub := reader.Subscription
	return position{
		subscription: sub.Name,
		after:        reader.Position(),
		isOwnMailbox: sub.Rules.Share != inbox.One && reader.OwnMailbox(),
		hasLastError: lastError(sub, reader.Binding) != "",
	}
}

// filterCache lets the readers with the same filter share its results. A nil one applies no filter.
type filterCache struct {
	evaluatorFor func(filter string) *selection.Evaluator
	byFilter     map[string]*selection.Evaluator
}

func (in *Inbox) newFilterCache(now int64) *filterCache {
	return &filterCache{
		evaluatorFor: func(filter string) *selection.Evaluator { return in.evaluators.For(inbox.Rules{Filter: filter}, now) },
		byFilter:     map[string]*selection.Evaluator{},
	}
}

func (c *filterCache) appliesTo(sub inbox.Subscription) bool {
	return c != nil && sub.Rules.Filter != "" && sub.Broken == ""
}

// compiled returns nil if the filter does not compile. Nothing can be delivered then, so all items stay unread.
func (c *filterCache) compiled(filter string) *selection.Evaluator {
	if c.byFilter[filter] == nil {
		c.byFilter[filter] = c.evaluatorFor(filter)
	}
	if c.byFilter[filter].Compile() != nil {
		return nil
	}
	return c.byFilter[filter]
}

// countLags sets s.lags. The filters run as far as the time allows, beginning with the shortest backlog.
func (s *snapshotStats) countLags(ctx context.Context, filters *filterCache) (err error) {
	var filtered, plain []inbox.BoundSubscription
	for _, sub := range s.subs {
		if filters.appliesTo(sub) {
			filtered = append(filtered, s.readersOf(sub)...)
		} else {
			plain = append(plain, s.readersOf(sub)...)
		}
	}
	slices.SortStableFunc(filtered, func(a, b inbox.BoundSubscription) int {
		return cmp.Compare(s.backlogs[queuePositionOf(a)].Count, s.backlogs[queuePositionOf(b)].Count)
	})

	s.lags, s.dueLags, s.expired = map[position]lag{}, map[dueKey]lag{}, map[string][]int64{}
	if err := s.countFilteredLags(ctx, filters, filtered); err != nil {
		return err
	}
	for _, reader := range plain {
		if _, isCounted := s.lags[positionOf(reader)]; isCounted {
			continue
		}
		if s.lags[positionOf(reader)], err = s.countLag(ctx, s.walkOf(reader.Subscription), reader); err != nil {
			return err
		}
	}
	return nil
}

func (s *snapshotStats) countFilteredLags(ctx context.Context, filters *filterCache, readers []inbox.BoundSubscription) (err error) {
	if len(readers) == 0 {
		return nil
	}
	ctx, stop := cputime.WithTimeout(ctx, overviewCPUTime, overviewWallTime)
	defer stop()

	for _, reader := range readers {
		if _, isCounted := s.lags[positionOf(reader)]; isCounted {
			continue
		}
		if s.lags[positionOf(reader)], err = s.countFilteredLag(ctx, filters, reader); err != nil {
			return err
		}
	}
	return nil
}

func (s *snapshotStats) countFilteredLag(ctx context.Context, filters *filterCache, reader inbox.BoundSubscription) (lag, error) {
	sub, at := reader.Subscription, positionOf(reader)
	w := s.walkOf(sub)
	needsFilter := s.backlogs[queuePositionOf(reader)].Count > 0 || s.due[sub.Rules.Queue].Count > 0 || at.hasLastError
	if !needsFilter || timedOut(ctx) {
		total, err := s.countLag(ctx, w, reader)
		if err != nil {
			return total, err
		}
		total.isBound = total.unread > 0
		return total, nil
	}

	ctx, stop := cputime.WithTimeout(ctx, overviewCPUTime/2, overviewWallTime/2)
	defer stop()

	w.filter = filters.compiled(sub.Rules.Filter)
	total, err := s.countLag(ctx, w, reader)
	if err == nil && at.hasLastError && w.hasFilter() && !total.filterFails {
		total.isErrorOver, err = worksOnPassedItems(ctx, w, at.after)
	}
	return total, err
}

// recheckedItems is how many of the items that a position has passed are searched for the cause of a filter's last error.
const recheckedItems = 1000

// worksOnPassedItems reports whether the filter has been tried on the newest items up to a position, and fails on none.
func worksOnPassedItems(ctx context.Context, w walk, position int64) (works bool, err error) {
	works = true
	if position > 0 {
		err = w.visitItems(ctx, storage.Scan{Through: position, Descending: true, Limit: recheckedItems}, nil, func(facts jobs.Facts) bool {
			works = facts.Filter.Error == "" && !facts.Filter.IsUntried
			return works
		})
	}
	return works, err
}

func (s *snapshotStats) walkOf(sub inbox.Subscription) walk {
	return walk{reader: s.reader, sub: sub, now: s.now}
}

// countLag counts a reader's unread items that have no lease.
func (s *snapshotStats) countLag(ctx context.Context, w walk, reader inbox.BoundSubscription) (lag, error) {
	due, err := s.countDue(ctx, w)
	if err != nil {
		return lag{}, err
	}
	stored, err := s.countAfterPosition(ctx, w, reader)

	outside := s.outside[w.sub.Rules.Queue]
	unmoved := lag{unread: outside.Count, age: s.now - outside.Since, isBound: w.hasFilter()}
	return lag{}.plus(stored).plus(due).plus(unmoved), err
}

func (s *snapshotStats) countAfterPosition(ctx context.Context, w walk, reader inbox.BoundSubscription) (lag, error) {
	backlog := s.backlogs[queuePositionOf(reader)]
	if backlog.Count == 0 {
		return lag{}, nil
	}
	skipped, err := s.claimedOrExpired(w, reader)
	if err != nil {
		return lag{}, err
	}

	total := lag{unread: backlog.Count - int64(len(skipped))}
	if total.unread == 0 {
		return lag{}, nil
	}

	if _, skipsFirst := slices.BinarySearch(skipped, backlog.First); !skipsFirst && !w.hasFilter() {
		total.age = s.now - backlog.CreatedAt
		return total, nil
	}

	err = w.visitItems(ctx, storage.Scan{After: reader.Position()}, skipped, func(facts jobs.Facts) bool {
		total.isBound = w.hasFilter() && timedOut(ctx)
		if total.isBound { // also if the result was cached, because the walk itself takes time
			facts.Filter = jobs.FilterOutcome{IsUntried: true}
		}
		total = total.correctedFor(facts)
		return w.hasFilter() && !total.isBound // without a filter, only the age was missing
	})
	return total, err
}

// claimedOrExpired returns the ids, ascending, of the items after a reader's position that have expired or are claimed.
// Under share one, any ack or lease claims an item. In an agent's own mailbox, its own answer or ack does (MSG-8).
func (s *snapshotStats) claimedOrExpired(w walk, reader inbox.BoundSubscription) (ids []int64, err error) {
	switch {
	case s.claims[w.sub.Name].Last <= reader.Position():
	case w.sub.Rules.Share == inbox.One:
		ids, err = s.reader.Claimed(w.sub.Name, reader.Position(), 0)
	default:
		ids, err = selection.AnsweredMessages(s.reader, reader)
	}
	if err != nil {
		return nil, err
	}

	expired, err := s.expiredItems(w)
	if err != nil {
		return nil, err
	}

	first, _ := slices.BinarySearch(expired, reader.Position()+1)
	if len(ids) == 0 { // many readers can share the list
		return expired[first:], nil
	}

	ids = append(ids, expired[first:]...)
	slices.Sort(ids)
	return slices.Compact(ids), nil
}

// expiredItems is [walk.expiredItems], with one query for each queue.
func (s *snapshotStats) expiredItems(w walk) (ids []int64, err error) {
	ids, isKnown := s.expired[w.sub.Rules.Queue]
	if !isKnown {
		ids, err = w.expiredItems()
		if err != nil {
			return nil, err
		}
		s.expired[w.sub.Rules.Queue] = ids
	}
	return ids, nil
}

// dueKey identifies the readers for whom the same due messages are unread.
type dueKey struct {
	queue    string
	filter   *selection.Evaluator
	isBroken bool
}

// countDue counts the scheduled messages that are due. One becomes an item only when somebody reads or publishes. While all
// readers are down, it would raise no alert, so it counts as unread from its time on (VIEW-9.7).
func (s *snapshotStats) countDue(ctx context.Context, w walk) (lag, error) {
	key, all := dueKey{w.sub.Rules.Queue, w.filter, w.sub.Broken != ""}, s.due[w.sub.Rules.Queue].Count
	if total, isCounted := s.dueLags[key]; isCounted || all == 0 {
		return total, nil
	}

	total := lag{unread: all}
	var judged, lastAge int64
	err := w.visitDue(ctx, inbox.MaxRelease, func(facts jobs.Facts) bool {
		total = total.correctedFor(facts)
		lastAge = s.now - facts.Item.CreatedAt
		if facts.Filter.IsUntried {
			return false
		}
		judged++
		return true
	})

	if judged < all { // the others are newer, and may not be unread either
		total.age = max(total.age, lastAge)
		total.isBound = w.hasFilter() || total.unread < all
	}
	s.dueLags[key] = total
	return total, err
}

// lagsOf returns the lag of each binding of a subscription, in the order of s.bindings. Under share
// one, all bindings have the same lag. That lag is also returned in shared, which is set even if
// the subscription has no bindings.
func (s *snapshotStats) lagsOf(sub inbox.Subscription) (lags []lag, shared lag, err error) {
	var leased lag
	if sub.Rules.Share == inbox.One && s.claims[sub.Name].Leased {
		leased, err = s.countLeased(s.walkOf(sub))
	}
	lagOf := func(b inbox.Binding) lag {
		total := s.lags[positionOf(inbox.BoundSubscription{Subscription: sub, Binding: b})].plus(leased)
		total.isBound = total.isBound || jobs.MaySupersede(sub.Rules, total.unread)
		return total
	}

	if sub.Rules.Share == inbox.One {
		shared = lagOf(inbox.Binding{})
	}
	for _, b := range s.bindings[sub.Name] {
		lags = append(lags, lagOf(b))
	}
	return lags, shared, err
}
