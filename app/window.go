package app

import (
	"context"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// stepItems is how many items a scan reads before it checks whether it has something to
// deliver (PULL-14).
const stepItems = 1000

// windowBuilder builds the window of one binding: it reads the facts and evaluates the items. If
// evaluate is false, it only uses the results of the evaluator, and an item without a
// result ends the window (PULL-12).
type windowBuilder struct {
	ctx          context.Context // ends with the time for expressions
	finalAttempt finalAttempt    // nil if no item may fail for lack of time
	reader       storage.Reader
	evaluator    *evaluator
	timer        scanTimer
	budget       int // bytes of the whole output
	evaluate     bool
	fair         *retryFairness // nil unless the window is a consumer's

	window         inbox.Window
	onlyKey        *string      // the key of the items to look at; nil for all
	claimed        claimedItems // under share one
	answered       []int64      // in the reader's own mailbox; also what it has acked
	ready          int64
	bytes          int
	evaluatedCount int  // number of items that were passed to the evaluator
	complete       bool // the window is complete
}

func (w *windowBuilder) rules() *inbox.Rules { return &w.window.Bound.Subscription.Rules }
func (w *windowBuilder) name() string        { return w.window.Bound.Subscription.Name }

// build fills the window.
func (w *windowBuilder) build() (inbox.Window, error) {
	w.window.Through = w.window.Bound.Position()
	addRetries := w.addLowestRetries
	if w.fair != nil {
		addRetries = w.addLongestDueRetries
	}
	if err := addRetries(); err != nil {
		return w.window, err
	}
	if !w.complete && w.window.Bound.Newest > w.window.Bound.Position() {
		if err := w.scan(); err != nil {
			return w.window, err
		}
	}
	if w.fair != nil {
		w.shareSlots()
	}
	return w.window, w.countUnacked()
}

// countReady counts a text and reports whether the window has enough for any plan: one item
// more than the limit or the budget allows.
func (w *windowBuilder) countReady(text string) bool {
	w.ready++
	w.bytes += len(text) + 1
	limit := w.window.MostItems()
	w.complete = limit > 0 && w.ready > limit || w.bytes > w.budget && w.ready > 1
	return w.complete
}

// outOfTime reports whether the scan time is over. To repeat earlier results takes no scan
// time.
func (w *windowBuilder) outOfTime() bool { return w.evaluate && w.timer.isOver() }

// key is the key of all items that the scan can match; nil when they may have any.
func (w *windowBuilder) key() *string {
	if w.onlyKey != nil {
		return w.onlyKey
	}
	return w.evaluator.requiredKey()
}

func (w *windowBuilder) scan() (err error) {
	if err = w.evaluator.compile(); err != nil {
		return err
	}
	if w.answered, err = answeredMessages(w.reader, w.window.Bound); err != nil {
		return err
	}
	if w.rules().Select == inbox.Latest {
		return w.scanLatest()
	}
	return w.scanOldest()
}

// scanOldest scans up from the position, in steps (PULL-14).
func (w *windowBuilder) scanOldest() error {
	scan := storage.Scan{Queue: w.rules().Queue, Key: w.key(), HeadsOnly: !w.evaluate}
	for {
		if unmatched := w.evaluator.unmatched; w.window.Through >= unmatched.After {
			w.window.Through = max(w.window.Through, unmatched.Through)
		}
		scan.After = w.window.Through
		ended, err := w.scanStep(scan, func(id int64) { w.window.Through = id })
		if err != nil {
			return err
		}
		if ended {
			w.window.Through = max(w.window.Through, w.window.Bound.Newest)
			return nil
		}
		if w.complete || w.ready > 0 || w.outOfTime() {
			w.window.More = true
			return nil
		}
	}
}

// scanStep checks up to stepItems items and calls passed for each. Ended is true at the end
// of the scan.
func (w *windowBuilder) scanStep(scan storage.Scan, passed func(id int64)) (ended bool, err error) {
	scan.Limit = stepItems + 1
	n := 0
	ended = true
	err = w.reader.Scan(scan, func(item inbox.Item) (bool, error) {
		if n++; n > stepItems {
			ended = false
			return false, nil
		}
		ok, err := w.add(item)
		if err != nil || !ok {
			ended, w.complete = false, true
			return false, err
		}
		passed(item.ID)
		if w.hasEnough() {
			ended = false
			return false, nil
		}
		return true, nil
	})
	return ended, err
}

// hasEnough reports whether the scan may stop in the middle of a step: the window is full,
// or it has as many items for latest as the limit.
func (w *windowBuilder) hasEnough() bool {
	rules := w.rules()
	if rules.Select == inbox.Latest && w.ready >= rules.Limit {
		w.complete = true
	}
	return w.complete
}

// add evaluates an item. Ok is false if there was no time.
func (w *windowBuilder) add(item inbox.Item) (ok bool, err error) {
	entry := inbox.ScannedItem{ID: item.ID}
	if entry.Claimed, err = w.isClaimed(item.ID); err != nil {
		return false, err
	}
	if !entry.Claimed {
		outcome, ok, err := w.resultFor(item)
		if err != nil || !ok {
			w.saveKeyProgress(item.ID)
			return false, err
		}
		entry.Result, entry.Err, entry.Text = outcome.result, outcome.err, outcome.text
		if err := w.markExpired(item, &entry); err != nil {
			return false, err
		}
		switch entry.Result {
		case inbox.NotMatched:
			w.recordUnmatched(item.ID)
			return true, nil
		case inbox.Matched:
			if err := w.markAcked(&entry); err != nil {
				return false, err
			}
			w.countReady(outcome.text)
		}
	}
	w.window.Items = append(w.window.Items, entry)
	return true, nil
}

// resultFor returns the result of the expressions for an item, also an earlier one.
func (w *windowBuilder) resultFor(item inbox.Item) (outcome evaluation, ok bool, err error) {
	if w.rules().Select == inbox.LatestPerKey && item.Key != nil {
		if !w.knowsNewest(*item.Key) { // an item that does not match needs no newer one
			if outcome, ok, err = w.evaluateOnce(item); err != nil || !ok || outcome.result == inbox.NotMatched {
				return outcome, ok, err
			}
		}
		superseded, ok, err := w.isSuperseded(item)
		if err != nil || !ok {
			delete(w.evaluator.evaluations, item.ID) // it may be replaced
			return outcome, false, err
		}
		if superseded {
			w.evaluator.evaluations[item.ID] = evaluation{result: inbox.NotMatched}
		}
	}
	return w.evaluateOnce(item)
}

func (w *windowBuilder) evaluateOnce(item inbox.Item) (outcome evaluation, ok bool, err error) {
	if outcome, ok = w.evaluator.evaluations[item.ID]; ok || !w.evaluate {
		return outcome, ok, nil
	}
	ok = w.evaluateInTime(func(final bool) (ok bool) {
		outcome, ok = w.evaluator.evaluate(w.ctx, item, final)
		return ok
	})
	if ok && outcome.result == inbox.Matched {
		err = w.evaluator.reviseMatch(w.ctx, w.reader, item)
		outcome = w.evaluator.evaluations[item.ID]
	}
	return outcome, ok, err
}

// recordUnmatched stores that the filter does not match an item. If a scan begins with such items
// only, the next one skips them without reading. No other item can get an id between
// them.
func (w *windowBuilder) recordUnmatched(id int64) {
	unmatched := &w.evaluator.unmatched
	switch {
	case w.rules().Select == inbox.Latest:
		return
	case unmatched.Through == 0 && w.window.Through == w.window.Bound.Position():
		*unmatched = inbox.Span{After: w.window.Through, Through: id}
	case unmatched.Through > 0 && unmatched.Through == w.window.Through:
		unmatched.Through = id
	default:
		return
	}
	delete(w.evaluator.evaluations, id) // the span has the same information
}

func (w *windowBuilder) countUnacked() (err error) {
	if w.ready > 0 && w.rules().Share == inbox.All && w.rules().Consume == inbox.OnAck {
		w.window.Unacked, err = w.reader.CountShown(w.name(), w.window.Bound.Binding.Subscriber)
	}
	return err
}
