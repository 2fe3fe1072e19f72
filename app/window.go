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
	ctx       context.Context // ends with the time for expressions
	renew     renewal         // nil if no item may fail for lack of time
	reader    storage.Reader
	evaluator *evaluator
	watch     watch
	budget    int // bytes of the whole output
	evaluate  bool
	fair      *fairness // nil unless the window is a consumer's

	window   inbox.Window
	only     *string      // the key of the items to look at; nil for all
	claimed  claimedItems // under share one
	answered []int64      // in the reader's own mailbox; also what it has acked
	ready    int64
	bytes    int
	scans    int  // number of items that were passed to the evaluator
	done     bool // the window is complete
}

func (w *windowBuilder) rules() *inbox.Rules { return &w.window.Bound.Subscription.Rules }
func (w *windowBuilder) name() string        { return w.window.Bound.Subscription.Name }

// build fills the window.
func (w *windowBuilder) build() (inbox.Window, error) {
	w.window.Through = w.window.Bound.Position()
	addRetries := w.lowestRetries
	if w.fair != nil {
		addRetries = w.longestDueRetries
	}
	if err := addRetries(); err != nil {
		return w.window, err
	}
	if !w.done && w.window.Bound.Newest > w.window.Bound.Position() {
		if err := w.scan(); err != nil {
			return w.window, err
		}
	}
	if w.fair != nil {
		w.shareSlots()
	}
	return w.window, w.unacked()
}

// full counts a text and reports whether the window has enough for any plan: one item
// more than the limit or the budget allows.
func (w *windowBuilder) full(text string) bool {
	w.ready++
	w.bytes += len(text) + 1
	limit := w.window.MostItems()
	w.done = limit > 0 && w.ready > limit || w.bytes > w.budget && w.ready > 1
	return w.done
}

// late reports whether the scan time is over. To repeat earlier results takes no scan
// time.
func (w *windowBuilder) late() bool { return w.evaluate && w.watch.over() }

// key is the key of all items that the scan can match; nil when they may have any.
func (w *windowBuilder) key() *string {
	if w.only != nil {
		return w.only
	}
	return w.evaluator.key()
}

func (w *windowBuilder) scan() (err error) {
	if err = w.evaluator.compile(); err != nil {
		return err
	}
	if w.answered, err = answered(w.reader, w.window.Bound); err != nil {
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
		if blank := w.evaluator.blank; w.window.Through >= blank.After {
			w.window.Through = max(w.window.Through, blank.Through)
		}
		scan.After = w.window.Through
		ended, err := w.step(scan, func(id int64) { w.window.Through = id })
		if err != nil {
			return err
		}
		if ended {
			w.window.Through = max(w.window.Through, w.window.Bound.Newest)
			return nil
		}
		if w.done || w.ready > 0 || w.late() {
			w.window.More = true
			return nil
		}
	}
}

// step checks up to stepItems items and calls passed for each. Ended is true at the end
// of the scan.
func (w *windowBuilder) step(scan storage.Scan, passed func(id int64)) (ended bool, err error) {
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
			ended, w.done = false, true
			return false, err
		}
		passed(item.ID)
		if w.enough() {
			ended = false
			return false, nil
		}
		return true, nil
	})
	return ended, err
}

// enough reports whether the scan may stop in the middle of a step: the window is full,
// or it has as many items for latest as the limit.
func (w *windowBuilder) enough() bool {
	rules := w.rules()
	if rules.Select == inbox.Latest && w.ready >= rules.Limit {
		w.done = true
	}
	return w.done
}

// add evaluates an item. Ok is false if there was no time.
func (w *windowBuilder) add(item inbox.Item) (ok bool, err error) {
	entry := inbox.ScannedItem{ID: item.ID}
	if entry.Claimed, err = w.skips(item.ID); err != nil {
		return false, err
	}
	if !entry.Claimed {
		o, ok, err := w.evaluation(item)
		if err != nil || !ok {
			w.settle(item.ID)
			return false, err
		}
		entry.Result, entry.Err, entry.Text = o.result, o.err, o.text
		if err := w.expire(item, &entry); err != nil {
			return false, err
		}
		switch entry.Result {
		case inbox.NotMatched:
			w.pass(item.ID)
			return true, nil
		case inbox.Matched:
			if err := w.markAcked(&entry); err != nil {
				return false, err
			}
			w.full(o.text)
		}
	}
	w.window.Items = append(w.window.Items, entry)
	return true, nil
}

// evaluation returns the result of the expressions for an item, also an earlier one.
func (w *windowBuilder) evaluation(item inbox.Item) (o evaluation, ok bool, err error) {
	if w.rules().Select == inbox.LatestPerKey && item.Key != nil {
		if !w.knows(*item.Key) { // an item that does not match needs no newer one
			if o, ok, err = w.evaluated(item); err != nil || !ok || o.result == inbox.NotMatched {
				return o, ok, err
			}
		}
		superseded, ok, err := w.superseded(item)
		if err != nil || !ok {
			delete(w.evaluator.evaluations, item.ID) // it may be replaced
			return o, false, err
		}
		if superseded {
			w.evaluator.evaluations[item.ID] = evaluation{result: inbox.NotMatched}
		}
	}
	return w.evaluated(item)
}

func (w *windowBuilder) evaluated(item inbox.Item) (o evaluation, ok bool, err error) {
	if o, ok = w.evaluator.evaluations[item.ID]; ok || !w.evaluate {
		return o, ok, nil
	}
	ok = w.timed(func(final bool) (ok bool) {
		o, ok = w.evaluator.evaluate(w.ctx, item, final)
		return ok
	})
	if ok && o.result == inbox.Matched {
		err = w.evaluator.revise(w.ctx, w.reader, item)
		o = w.evaluator.evaluations[item.ID]
	}
	return o, ok, err
}

// pass stores that the filter does not match an item. If a scan begins with such items
// only, the next one skips them without reading. No other item can get an id between
// them.
func (w *windowBuilder) pass(id int64) {
	blank := &w.evaluator.blank
	switch {
	case w.rules().Select == inbox.Latest:
		return
	case blank.Through == 0 && w.window.Through == w.window.Bound.Position():
		*blank = inbox.Span{After: w.window.Through, Through: id}
	case blank.Through > 0 && blank.Through == w.window.Through:
		blank.Through = id
	default:
		return
	}
	delete(w.evaluator.evaluations, id) // the span has the same information
}

func (w *windowBuilder) unacked() (err error) {
	if w.ready > 0 && w.rules().Share == inbox.All && w.rules().Consume == inbox.OnAck {
		w.window.Unacked, err = w.reader.CountShown(w.name(), w.window.Bound.Binding.Subscriber)
	}
	return err
}
