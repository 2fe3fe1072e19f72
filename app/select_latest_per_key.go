package app

import (
	"context"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// keys is what an evaluator knows about the keys of a queue, for latest per key (SEL-1).
type keys struct {
	top    int64            // the newest item of the queue when newest was filled
	newest map[string]int64 // by key: the newest unread item that matches; 0 for none
	// unsettled is an item with too many newer ones of its key to check them all in one
	// pull. In the range judged, none of them matches.
	unsettled int64
	judged    inbox.Span
}

// knows reports whether the newest match of a key is known.
func (w *windowBuilder) knows(key string) bool {
	keys := &w.evaluator.keys
	if top := w.window.Bound.Newest; keys.newest == nil || keys.top != top {
		keys.newest, keys.top = map[string]int64{}, top
	}
	_, known := keys.newest[key]
	return known
}

// superseded reports whether a newer item with the same key matches. Then this one is
// skipped for good. ok is false if there was no time to find out.
func (w *windowBuilder) superseded(item inbox.Item) (superseded, ok bool, err error) {
	known, keys := w.knows(*item.Key), &w.evaluator.keys
	newest := keys.newest[*item.Key]
	if !known {
		if w.scans >= stepItems && w.late() {
			return false, false, nil
		}
		if newest, ok, err = w.newestMatch(item); err != nil || !ok {
			return false, false, err
		}
		keys.newest[*item.Key] = newest
	}
	return newest > item.ID, true, nil
}

// newestMatch finds the newest match among an item and the newer ones with its key, as
// latest with a limit of 1 does. It returns 0 if there is none. ok is false if there was
// not enough time. Then the evaluator remembers how far the scan came.
func (w *windowBuilder) newestMatch(item inbox.Item) (newest int64, ok bool, err error) {
	reader := w.window.Bound
	if reader.Binding.Position != item.ID-1 {
		reader.Binding.Position, reader.Binding.Judged = item.ID-1, inbox.Span{}
	}
	reader.Subscription.Rules.Select, reader.Subscription.Rules.Limit = inbox.Latest, 1
	down := &windowBuilder{
		ctx: w.ctx, reader: w.reader, evaluator: w.evaluator, watch: w.watch, budget: w.budget, evaluate: true,
		window: inbox.Window{Bound: reader}, only: item.Key, scans: w.scans, renew: w.renew,
	}
	err = down.scanLatest()
	w.ctx, w.scans = down.ctx, down.scans
	for _, it := range down.window.Items {
		if it.Result == inbox.Matched {
			return it.ID, true, err
		}
	}
	if err == nil && down.window.More {
		w.evaluator.keys.unsettled, w.evaluator.keys.judged = item.ID, down.window.Judged
		return 0, false, nil
	}
	return 0, true, err
}

// settle stores what is known about the item that ended the window, so that the next
// pull continues there.
func (w *windowBuilder) settle(id int64) {
	if keys := w.evaluator.keys; id == keys.unsettled {
		w.window.Through, w.window.Judged = id-1, keys.judged
	}
}

// superseded reports whether an item that retention removes is no loss, because a newer
// one with its key matches (SEL-1).
func (e *evaluator) superseded(ctx context.Context, r storage.Reader, item inbox.Item) (bool, error) {
	newest, err := r.Newest(item.Queue)
	if err != nil {
		return false, err
	}
	reader := inbox.BoundSubscription{Subscription: inbox.Subscription{Rules: e.rules}, Newest: newest}
	w := &windowBuilder{ctx: ctx, reader: r, evaluator: e, watch: newWatch(ctx, e.in.clock), evaluate: true, window: inbox.Window{Bound: reader}}
	superseded, ok, err := w.superseded(item)
	return ok && superseded, err
}
