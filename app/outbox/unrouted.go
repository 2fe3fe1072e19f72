package outbox

import (
	"cmp"
	"time"

	"github.com/tundish-go/tundish/ports/storage"
)

// minUnroutedWait is the least time that other workers get to take a prompt for which this one has no route.
const minUnroutedWait = 5 * time.Second

// unroutedWatch is what a worker knows of the workspaces that none of its routes matches. Only scans use it.
type unroutedWatch struct {
	warned  map[string]bool // by workspace
	hasSeen bool            // since the last check, a scan has passed over a workspace that is not in warned
	seenAt  time.Duration   // when that first happened, on the monotonic clock
	served  map[string]bool // the workspaces in which a worker has been active since then
}

// noteUnrouted records that a scan has passed over a due prompt for lack of a route.
func (w *worker) noteUnrouted(workspace string) {
	if !w.unrouted.hasSeen && !w.unrouted.warned[workspace] {
		w.unrouted.hasSeen, w.unrouted.seenAt = true, w.s.clock.Elapsed()
		w.unrouted.served = map[string]bool{}
	}
}

// noteServed records the workspaces that have a live lease. Their prompts wait for a slot, and not for a route.
func (w *worker) noteServed(leases []storage.LaneLease, now time.Time) {
	if !w.unrouted.hasSeen {
		return
	}
	for _, lease := range leases {
		if !lease.Expired(now) {
			w.unrouted.served[lease.Lane.Workspace] = true
		}
	}
}

// warnOfUnrouted logs one warning for each workspace without a route whose prompts no other worker takes
// (OUT-3.11). It reads nothing unless a scan has met such a workspace.
func (w *worker) warnOfUnrouted(r storage.OutboxReader, parked map[string]bool, now time.Time) error {
	patience := max(minUnroutedWait, 3*w.s.config.Tick)
	othersMayBeStarting := w.continuous && w.s.clock.Elapsed()-w.unrouted.seenAt < patience
	if !w.unrouted.hasSeen || othersMayBeStarting {
		return nil
	}
	w.unrouted.hasSeen = false

	needsWarning := func(workspace string) bool {
		_, hasRoute := w.s.findRoute(w.routes, workspace)
		return !hasRoute && !parked[workspace] && !w.unrouted.warned[workspace] && !w.unrouted.served[workspace]
	}
	var readErr error
	err := w.s.forEachDueLane(r, needsWarning, now, func(due storage.DueLane) bool {
		if now.Sub(due.Since) < patience {
			return false // the remaining lanes have waited even less
		}
		var first Entry
		if first, _, readErr = firstEntry(r, due.Lane); readErr != nil {
			return false
		}
		if awaitsRetry := first.NextAttemptAt.After(now.Add(-patience)); awaitsRetry { // under strict order, the whole lane does
			w.unrouted.served[due.Lane.Workspace] = true
			return true
		}
		w.unrouted.warned[due.Lane.Workspace] = true
		w.s.log.Warn("prompts wait in a workspace that no route of this worker matches; add a route, unless another worker has one",
			"workspace", due.Lane.Workspace)
		return true
	})
	return cmp.Or(readErr, err)
}
