package service

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/internal/domain/overdue"
	"github.com/tundish-go/tundish/internal/lib/humanize"
	"github.com/tundish-go/tundish/ports/storage"
)

// maxOverdueLanes limits how many lanes one status examines.
const maxOverdueLanes = 100

// OverdueFindings reports the scheduled messages and the prompts of the outbox that have long been due,
// and that nobody has taken.
func OverdueFindings(ctx context.Context, store storage.Outbox, all app.Overview, now time.Time) ([]Finding, error) {
	var prompts overduePrompts
	err := store.ViewOutbox(ctx, func(r storage.OutboxReader) (err error) {
		prompts, err = readOverduePrompts(r, now)
		return err
	})
	findings := overdueMailFindings(all.Queues, now.Unix())
	if len(prompts.lanes) > 0 {
		findings = append(findings, prompts.finding(now))
	}
	return findings, err
}

// overduePrompts describes the lanes whose prompts need the user (SEE-1.11).
type overduePrompts struct {
	lanes      []storage.DueLane // the one that has waited longest comes first
	workerRuns bool
}

func readOverduePrompts(r storage.OutboxReader, now time.Time) (found overduePrompts, err error) {
	idle, err := longIdleLanes(r, now)
	if err != nil || len(idle) == 0 {
		return found, err
	}
	figures, err := r.Figures()
	if err != nil {
		return found, err
	}
	found.workerRuns = !overdue.IsLongAgo(time.UnixMilli(figures[overdue.HeartbeatFigure]), now)
	holds, err := r.Holds()
	if err != nil {
		return found, err
	}

	for _, due := range idle {
		lane := overdue.Lane{Since: due.Since}
		lane.IsParked = slices.ContainsFunc(holds, func(h storage.WorkspaceHold) bool { return h.Workspace == due.Lane.Workspace })
		first, err := r.Entries(storage.EntryQuery{Workspace: due.Lane.Workspace, Session: due.Lane.Session, Limit: 1, HeadsOnly: true})
		if err != nil {
			return found, err
		}
		if len(first) == 0 { // only a lease is left
			continue
		}
		if lane.First = first[0]; lane.NeedsUser(found.workerRuns, now) {
			found.lanes = append(found.lanes, due)
		}
	}
	return found, nil
}

// longIdleLanes returns the lanes that have long had a due prompt and no lease, or whose lease has long
// ended. Those that have waited longest come first.
func longIdleLanes(r storage.OutboxReader, now time.Time) (lanes []storage.DueLane, err error) {
	leases, err := r.Leases()
	if err != nil {
		return nil, err
	}
	for _, lease := range leases {
		if overdue.IsLongAgo(lease.Until, now) {
			lanes = append(lanes, storage.DueLane{Lane: lease.Lane, Since: lease.Until})
		}
	}
	never := now.AddDate(100, 0, 0) // without the worker's settings, no due time can be blamed on a wrong clock
	err = r.DueLanes(now, never, func(due storage.DueLane) bool {
		if !overdue.IsLongAgo(due.Since, now) {
			return false
		}
		lanes = append(lanes, due)
		return len(lanes) < maxOverdueLanes
	})
	slices.SortStableFunc(lanes, func(a, b storage.DueLane) int { return a.Since.Compare(b.Since) })
	return lanes, err
}

func (p overduePrompts) finding(now time.Time) Finding {
	oldest := p.lanes[0]
	text := fmt.Sprintf("a prompt of the outbox for %s has been due for %s", laneName(oldest.Lane), humanize.Span(int64(now.Sub(oldest.Since).Seconds())))
	if len(p.lanes) > 1 {
		text += ", and other sessions wait too"
	}
	if p.workerRuns {
		return Finding{
			About: AboutOverdue, Text: text + "; the worker may have no route for " + oldest.Lane.Workspace, Command: []string{"outbox", "list"},
		}
	}
	return Finding{About: AboutOverdue, Text: text + "; no worker runs", Command: []string{"outbox", "run"}, OtherCommand: []string{"outbox", "list"}}
}

func laneName(lane outbox.Lane) string { return lane.Session + " in " + lane.Workspace }
