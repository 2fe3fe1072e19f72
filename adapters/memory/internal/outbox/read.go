package outbox

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// reader reads one State.
type reader struct{ *State }

// dueLane is a lane with a due entry. seq is that entry's position in the order of acceptance.
type dueLane struct {
	storage.DueLane
	seq int64
}

// byWaitingTime sorts the lane that has waited longest first (OUT-3).
func byWaitingTime(a, b dueLane) int {
	return cmp.Or(a.Since.Compare(b.Since), cmp.Compare(a.seq, b.seq))
}

// waitingSince returns when a due entry began to wait.
func waitingSince(e outbox.Entry) time.Time {
	if e.NextAttemptAt.IsZero() || e.Interrupted() {
		return e.AcceptedAt
	}
	return e.NextAttemptAt
}

// DueLanes implements [storage.OutboxReader].
func (r reader) DueLanes(now, beyond time.Time, yield func(storage.DueLane) bool) error {
	var lanes []dueLane
	for lane, entries := range r.entries.Rows {
		if _, leased := r.leases.Get(lane); leased {
			continue
		}

		var due []dueLane
		for _, e := range entries {
			// A NextAttemptAt that is later than beyond must have been stored with a wrong clock,
			// so it counts as due.
			timeIsDue := !e.NextAttemptAt.After(now) || e.NextAttemptAt.After(beyond)
			if e.Interrupted() || e.Waits() && timeIsDue {
				due = append(due, dueLane{storage.DueLane{Lane: lane, Since: waitingSince(e)}, e.Seq})
			} else if e.HoldsBack() && len(due) == 0 {
				break
			}
		}
		if len(due) > 0 {
			lanes = append(lanes, slices.MinFunc(due, byWaitingTime))
		}
	}

	slices.SortFunc(lanes, byWaitingTime)
	for _, lane := range lanes {
		if !yield(lane.DueLane) {
			return nil
		}
	}
	return nil
}

func (r reader) DueLanesOf(wanted func(string) bool, now, beyond time.Time, yield func(storage.DueLane) bool) error {
	return r.DueLanes(now, beyond, func(due storage.DueLane) bool { return !wanted(due.Lane.Workspace) || yield(due) })
}

func (r reader) Leases() ([]storage.LaneLease, error) {
	var leases []storage.LaneLease
	for lane, lease := range r.leases.Rows {
		leases = append(leases, storage.LaneLease{Lane: lane, Lease: lease})
	}
	slices.SortFunc(leases, func(a, b storage.LaneLease) int {
		return cmp.Or(cmp.Compare(a.Lane.Workspace, b.Lane.Workspace), cmp.Compare(a.Lane.Session, b.Lane.Session))
	})
	return leases, nil
}

// isWithin reports whether bounds select an entry.
func isWithin(e outbox.Entry, bounds storage.CheckBounds) bool {
	isRecent := !e.AcceptedAt.Before(bounds.Since) || !e.LastAttemptAt.Before(bounds.Since)
	isDue := !e.NextAttemptAt.After(bounds.Now) || e.NextAttemptAt.After(bounds.Beyond)
	return bounds.Now.IsZero() || e.Unknown && isRecent && isDue
}

func (r reader) Entries(query storage.EntryQuery) ([]outbox.Entry, error) {
	var found []outbox.Entry
	for lane, entries := range r.entries.Rows {
		otherSession := query.Session != "" && lane.Session != query.Session
		if query.Workspace != "" && (lane.Workspace != query.Workspace || otherSession) {
			continue
		}

		for _, e := range entries {
			e = readableCopy(e)
			otherStatus := query.Status != "" && e.Status != query.Status
			if e.Seq <= query.AfterSeq || otherStatus || !isWithin(e, query.Checks) {
				continue
			}
			if query.HeadsOnly {
				e = withoutContent(e)
			}
			found = append(found, e)
		}
	}

	slices.SortFunc(found, func(a, b outbox.Entry) int { return cmp.Compare(a.Seq, b.Seq) })
	if query.Limit > 0 {
		found = found[:min(query.Limit, len(found))]
	}
	return found, nil
}

func (r reader) Holds() ([]storage.WorkspaceHold, error) {
	var holds []storage.WorkspaceHold
	for workspace, hold := range r.holds.Rows {
		holds = append(holds, storage.WorkspaceHold{Workspace: workspace, Hold: hold})
	}
	slices.SortFunc(holds, func(a, b storage.WorkspaceHold) int { return cmp.Compare(a.Workspace, b.Workspace) })
	return holds, nil
}

func (r reader) DueHooks(workspaces storage.WorkspaceFilter, now, beyond time.Time, limit int) ([]storage.DeliveredRecord, error) {
	due := r.delivered.Pick(func(d storage.DeliveredRecord) bool {
		isDue := !d.HookDone && (!d.HookUntil.After(now) || d.HookUntil.After(beyond))
		return isDue && workspaces.Selects(d.Entry.WorkspaceID)
	}, byDeliveryTime)
	due = due[:min(limit, len(due))]
	for i := range due {
		due[i] = storedRecord(due[i])
	}
	return due, nil
}

func (r reader) FailedHooks(limit int) (failed []outbox.FailedHook, _ error) {
	records := r.delivered.Pick(func(d storage.DeliveredRecord) bool { return d.HookError != "" }, byDeliveryTime)
	for _, d := range records[:min(limit, len(records))] {
		failed = append(failed, d.FailedHook())
	}
	return failed, nil
}

func (r reader) Dedupe(lane outbox.Lane, clientMessageID string) (outbox.Dedupe, bool, error) {
	record, ok := r.dedupes.Get(dedupeKey{lane, clientMessageID})
	return record, ok, nil
}

func (r reader) Forgettable(before time.Time) (bool, error) {
	for _, record := range r.delivered.Rows {
		if recordExpired(record, before) {
			return true, nil
		}
	}
	for _, record := range r.dedupes.Rows {
		if dedupeExpired(record, before) {
			return true, nil
		}
	}
	return false, nil
}

func (r reader) Figures() (map[string]int64, error) {
	figures := maps.Clone(r.figures.Rows)
	if figures == nil {
		figures = map[string]int64{}
	}
	for _, entries := range r.entries.Rows {
		for _, e := range entries {
			figures["entries."+readableCopy(e).Status]++
		}
	}
	return figures, nil
}

func recordExpired(record storage.DeliveredRecord, before time.Time) bool {
	return record.HookDone && record.At.Before(before)
}

func dedupeExpired(record outbox.Dedupe, before time.Time) bool {
	return record.Final != "" && record.EndedAt.Before(before)
}

func byDeliveryTime(a, b storage.DeliveredRecord) int {
	return cmp.Or(a.At.Compare(b.At), strings.Compare(a.Entry.ID, b.Entry.ID))
}
