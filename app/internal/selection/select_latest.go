package selection

import (
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// scanLatest fills the window of a subscription that wants only its newest items (the rule select
// latest). It scans from the newest item down to the position, and skips the range in which earlier
// pulls have found no match (PULL-4, PULL-14).
func (w *windowBuilder) scanLatest() error {
	// The plan under the lock must start at the same item as the plan on the snapshot, because
	// newer items have no cached result.
	if w.evaluate {
		w.evaluator.newestScanned = w.window.Bound.Newest
	}
	top, position := min(w.evaluator.newestScanned, w.window.Bound.Newest), w.window.Bound.Position()
	if top <= position {
		return nil
	}
	w.window.Through = top
	known := w.window.Bound.Binding.Judged
	w.window.Judged = known

	// A binding stores only one checked range. If the scan ends above the known one, its own range replaces that, or no
	// later scan would get further.
	whole, err := w.scanDown(inbox.Span{After: max(position, known.Through), Through: top}, top)
	if err != nil {
		return err
	}
	if !whole || known.After <= position {
		return nil
	}

	w.window.Judged = inbox.Span{After: known.After, Through: max(top, known.Through)}
	_, err = w.scanDown(inbox.Span{After: position, Through: known.After}, top)
	return err
}

// scanDown checks the items of a span, the newest first, and reports whether it reached the end. It
// sets the window's Judged to the range from the last checked item up to top, so that a later pull
// can skip that range.
func (w *windowBuilder) scanDown(span inbox.Span, top int64) (whole bool, err error) {
	scan := storage.Scan{Queue: w.rules().Queue, Key: w.key(), HeadsOnly: !w.evaluate, Descending: true}
	scan.After, scan.Through = span.After, span.Through

	for scan.Through > scan.After {
		ended, err := w.scanStep(scan, func(id int64) {
			scan.Through = id - 1
			w.window.Judged = inbox.Span{After: id - 1, Through: top}
		})
		if err != nil || ended {
			return ended, err
		}
		if w.complete || w.ready > 0 || w.outOfTime() {
			w.window.More = true
			return false, nil
		}
	}
	return true, nil
}
