package porttest

import (
	"fmt"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// order makes one random change outside of a lane.
func (l *ledger) order(t *testing.T, p *outboxSite) {
	t.Helper()
	ctx := t.Context()
	switch l.rng.IntN(12) {
	case 0:
		workspace, hold := l.workspace(), outbox.Hold{Reason: l.lastError(), Since: l.moment()}
		l.note("Hold %q %+v", workspace, hold)
		p.must(p.store.Hold(ctx, workspace, hold))
	case 1:
		workspace := l.workspace()
		l.note("Release %q", workspace)
		p.must(p.store.Release(ctx, workspace))
	case 2:
		workspace, now := l.workspace(), l.moment()
		l.note("Clean %q at %v: %d", workspace, now, answer(p.store.Clean(ctx, workspace, now))(t))
	case 3, 4:
		l.renew(t, p)
	case 5, 6, 7:
		l.claim(t, p)
	case 8, 9:
		id, owner, done, again, failure := l.record(), l.owner(), l.rng.IntN(3) == 0, l.moment(), l.lastError()
		l.note("SettleHook %s by %s: %v %v %q", id, owner, done, again, failure)
		p.must(p.store.SettleHook(ctx, id, owner, done, again, failure))
	case 10:
		before, limit := l.moment(), l.rng.IntN(5)
		l.note("Forget %d before %v: %d", limit, before, answer(p.store.Forget(ctx, before, limit))(t))
	case 11:
		add := map[string]int64{"sent": l.small(), l.owner(): 1 - l.small()}
		marks := map[string]int64{"last": l.small()}
		l.note("Count %v %v", add, marks)
		p.must(p.store.Count(ctx, add, marks))
	}
}

// record returns the id of an entry that was delivered, or of none.
func (l *ledger) record() string { return pick(&l.script, append([]string{"ob_absent"}, l.gone...)) }

// renew renews some leases that exist and some that do not.
func (l *ledger) renew(t *testing.T, p *outboxSite) {
	t.Helper()
	var leases []storage.LaneLease
	p.view(func(r storage.OutboxReader) { leases = one(r.Leases()) })
	l.note("Leases: %+v", leases)
	for _, lease := range leases {
		switch l.rng.IntN(4) {
		case 0:
			continue
		case 1:
			lease.Token = l.token()
		}
		until := l.moment()
		l.note("Renew %+v until %v: %t", lease, until, answer(p.store.Renew(t.Context(), lease, until))(t))
	}
}

func (l *ledger) claim(t *testing.T, p *outboxSite) {
	t.Helper()
	seen, owner, until := claimed(l.record(), "", time.Time{}), l.owner(), l.moment()
	if l.rng.IntN(4) > 0 { // usually a record as it is stored
		p.view(func(r storage.OutboxReader) {
			all := hooks(r, moment(1<<40), 1000)
			l.note("DueHooks: %s", joined(all, recordLine))
			if len(all) > 0 {
				seen = pick(&l.script, all)
			}
		})
	}

	record, ok, err := p.store.ClaimHook(t.Context(), seen, owner, until)
	p.must(err)
	line := "nothing"
	if ok {
		line = recordLine(record)
	}
	l.note("ClaimHook %s, %q until %v, by %s until %v: %s", seen.Entry.ID, seen.HookOwner, seen.HookUntil, owner, until, line)
}

// question asks a reader one random thing.
func (l *ledger) question(r storage.OutboxReader) {
	switch l.rng.IntN(5) {
	case 0:
		now, beyond := moment(l.rng.Int64N(40)), moment(40+l.rng.Int64N(1_000_010))
		l.note("DueLanes at %v, beyond %v: %v", now, beyond, dueLines(r, now, beyond))
	case 1, 2:
		l.list(r)
	case 3:
		now, beyond, limit := l.moment(), l.moment(), l.rng.IntN(5)
		filter := pick(&l.script, []storage.WorkspaceFilter{{}, only(l.workspace()), only(l.workspace(), l.workspace())})
		l.note("DueHooks of %q at %v, beyond %v, up to %d: %s", filter.Prefixes, now, beyond, limit, joined(one(r.DueHooks(filter, now, beyond, limit)), recordLine))
	case 4:
		before := l.moment()
		l.note("Forgettable before %v: %v", before, one(r.Forgettable(before)))
	}
}

// list asks for entries after an existing one.
func (l *ledger) list(r storage.OutboxReader) {
	query := storage.EntryQuery{Limit: int(l.small()), HeadsOnly: l.rng.IntN(2) == 0}
	if lane := l.lane(); l.rng.IntN(3) > 0 {
		query.Workspace = lane.Workspace
		if l.rng.IntN(2) == 0 {
			query.Session = lane.Session
		}
	}
	query.Status = pick(&l.script, append(statuses(), "", "", "", outbox.StatusUnreadable))
	if l.rng.IntN(4) == 0 {
		query.Status = outbox.StatusError
		query.Checks = storage.CheckBounds{Since: l.moment(), Now: l.moment(), Beyond: l.moment()}
	}
	call := fmt.Sprintf("Entries %+v", query) // without AfterSeq, since stores number their entries differently

	all := entries(r, storage.EntryQuery{HeadsOnly: true})
	l.note("Entries: %v", idsIn(all))
	if len(all) > 0 && l.rng.IntN(2) == 0 {
		after := pick(&l.script, all)
		call += " after " + after.ID
		query.AfterSeq = after.Seq
	}
	l.note("%s: %s", call, joined(entries(r, query), entryLine))
}
