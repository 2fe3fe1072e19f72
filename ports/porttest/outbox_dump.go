package porttest

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// dump writes down all that a store answers, a line a fact. It calls every
// method of the readers.
func (p *outboxSite) dump() string {
	p.t.Helper()
	var lines []string
	var lanes []outbox.Lane
	p.view(func(r storage.OutboxReader) {
		lines = overview(r)
		lanes = append(neighbours(), home())
		for _, e := range entries(r, storage.EntryQuery{HeadsOnly: true}) {
			if !slices.Contains(lanes, e.Lane()) {
				lanes = append(lanes, e.Lane())
			}
		}
	})

	for _, lane := range lanes {
		var answers []string
		p.lane(lane, func(w storage.LaneWriter) { answers = interior(w) })
		for _, line := range answers {
			lines = append(lines, fmt.Sprintf("%s in %q", line, lane))
		}
	}
	return strings.Join(lines, "\n")
}

// overview is all that a reader answers.
func overview(r storage.OutboxReader) []string {
	d := &outboxDump{}
	d.note("Entries: %s", joined(entries(r, storage.EntryQuery{}), entryLine))
	d.note("Leases: %+v", one(r.Leases()))
	for _, workspace := range workspacesIn(r) {
		d.note("Holds of %q: %s", workspace, maybe(heldIn(r, workspace)))
	}
	d.note("DueHooks: %s", joined(hooks(r, moment(1<<40), 1000), recordLine))
	d.note("FailedHooks: %+v", one(r.FailedHooks(1000)))
	d.note("Dedupe: %s", maybe(found(r.Dedupe(home(), "e"))))
	d.note("DueLanes: %v", dueLines(r, moment(50), moment(1<<40)))
	for _, ms := range []int64{0, 21, 33, 1 << 40} {
		d.note("Forgettable before %d: %v", ms, one(r.Forgettable(moment(ms))))
	}
	d.note("Figures: %v", figures(r))
	return d.lines
}

// workspacesIn returns the workspaces of the samples and of all entries, sorted.
func workspacesIn(r storage.OutboxReader) []string {
	workspaces := []string{"w", "W", "x"}
	for _, e := range entries(r, storage.EntryQuery{HeadsOnly: true}) {
		workspaces = append(workspaces, e.WorkspaceID)
	}
	slices.Sort(workspaces)
	return slices.Compact(workspaces)
}

// interior is all that is to be read of a lane.
func interior(w storage.LaneReader) []string {
	d := &outboxDump{}
	d.note("Lease: %s", maybe(found(w.Lease())))
	heads := one(w.Heads())
	d.note("Heads: %s", joined(heads, entryLine))
	for _, e := range heads {
		if whole := found(w.Entry(e.ID)); whole == nil {
			d.note("Entry %s: none", e.ID)
		} else {
			d.note("Entry %s: %s", e.ID, entryLine(*whole))
		}
	}
	d.note("Held: %d", one(w.Held()))
	for _, id := range append(ids(), "ü 'd'", "new") {
		d.note("Dedupe %q: %s", id, maybe(found(w.Dedupe(id))))
	}
	d.note("WorkspaceHold: %s", maybe(found(w.WorkspaceHold())))
	return d.lines
}

type outboxDump struct{ lines []string }

func (d *outboxDump) note(format string, args ...any) {
	d.lines = append(d.lines, fmt.Sprintf(format, args...))
}

// maybe is what was found as a line.
func maybe[T any](row *T) string {
	if row == nil {
		return "none"
	}
	return fmt.Sprintf("%+v", *row)
}

// entryLine is an entry as a line, without what the store counts.
func entryLine(e outbox.Entry) string {
	model := e.Model
	e.Model = nil
	if e.Status == outbox.StatusUnreadable { // how much can be read is left open
		return fmt.Sprintf("%s %q unreadable", e.ID, e.Lane())
	}
	return fmt.Sprintf("%+v model %s", bareEntry(bare(e)), model)
}

// bareEntry is an entry without the method that JSON is written with.
type bareEntry outbox.Entry

func recordLine(record storage.DeliveredRecord) string {
	line := entryLine(record.Entry)
	record.Entry = outbox.Entry{}
	return fmt.Sprintf("%v %v %q %v %d %q of %s", record.At, record.HookDone, record.HookOwner, record.HookUntil, record.HookRuns, record.HookError, line)
}

// dueLines lists due lanes in their order, and demands that those come first that
// wait longest.
func dueLines(r storage.OutboxReader, now, beyond time.Time) []string {
	var lines []string
	var last time.Time
	done(r.DueLanes(now, beyond, func(l storage.DueLane) bool {
		if l.Since.Before(last) {
			fail(cause("due lanes are not in order"))
		}
		last = l.Since
		lines = append(lines, fmt.Sprintf("%s %q", l.Since.Format("2006-01-02T15:04:05.000"), l.Lane))
		return true
	}))
	return lines
}

// figures are the counts and marks that are not zero.
func figures(r storage.OutboxReader) map[string]int64 {
	all := maps.Clone(one(r.Figures()))
	maps.DeleteFunc(all, func(_ string, n int64) bool { return n == 0 })
	return all
}
