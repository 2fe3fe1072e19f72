// Package stalebuild decides whether a failed build is stale because of a later item in its queue,
// such as a run that has passed (REC-5). [Webhook.Overtakes] compares two items, and a [Window]
// holds the items that a failure is compared with.
//
// This package is not covered by the guides and may change in any release.
package stalebuild

import (
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Reach is how many of the items after a failed build are searched (REC-5.1).
const Reach = 1000

// Window holds the parsed webhooks of a failed build and of the items that follow it in its queue. It is reused from
// one failure to the next, so that a scan parses each item only once. Call [Window.From] on the zero value before any
// other method.
type Window struct {
	events []event // the failure first, then consecutive items of its queue
}

type event struct {
	id      int64
	webhook Webhook
}

// From returns a window that begins at failure. It keeps the items after failure that w already has.
func (w Window) From(failure inbox.Item) Window {
	at := slices.IndexFunc(w.events, func(e event) bool { return e.id == failure.ID })
	if at < 0 {
		return Window{}.add(failure)
	}
	return Window{w.events[at:]}
}

// IsStale reports whether one of the items in the window makes its failure stale.
func (w Window) IsStale() bool { return slices.ContainsFunc(w.events[1:], w.isMadeStaleBy) }

// Missing describes the items that the caller must still load and pass to [Window.With]: up to count items from the
// queue, with ids greater than after.
func (w Window) Missing() (after int64, count int) {
	return w.events[len(w.events)-1].id, Reach + 1 - len(w.events)
}

// With returns the window extended by the next item of the queue, and whether that item makes the
// failure stale. As with append, the result may share memory with w, so call With again only on the
// result.
func (w Window) With(next inbox.Item) (extended Window, stale bool) {
	w = w.add(next)
	return w, w.isMadeStaleBy(w.events[len(w.events)-1])
}

func (w Window) add(item inbox.Item) Window {
	return Window{append(w.events, event{item.ID, ParseWebhook(item.Payload)})}
}

func (w Window) isMadeStaleBy(later event) bool { return later.webhook.Overtakes(w.events[0].webhook) }
