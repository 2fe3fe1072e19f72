package porttest

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// The size of the comparison.
const (
	outboxSeeds = 4
	outboxSteps = 40 // for each seed
)

// outboxTranscripts is transcript for the outbox.
func outboxTranscripts(f OutboxFactory) func(*testing.T, uint64) []string {
	return func(t *testing.T, seed uint64) []string { return outboxTranscript(t, f, seed) }
}

func outboxTranscript(t *testing.T, f OutboxFactory, seed uint64) []string {
	t.Helper()
	p := newOutboxSite(t, f)
	l := &ledger{script: script{rng: rand.New(rand.NewPCG(seed, 11))}, sites: []*outboxSite{p, p.on(nil)}}
	l.sites[1].store = p.place.OpenOutbox(t)
	t.Cleanup(func() { p.close(l.sites[1].store) })
	for range outboxSteps {
		l.step(t)
	}
	l.lines = append(l.lines, strings.Split(p.dump(), "\n")...)
	return l.lines
}

// ledger is the state of a transcript.
type ledger struct {
	script
	sites []*outboxSite // two stores in one place
	made  int           // entries
	gone  []string      // ids of entries that were delivered
	clock int64         // for times that must differ
}

func (l *ledger) step(t *testing.T) {
	t.Helper()
	p := l.sites[l.rng.IntN(len(l.sites))]
	if l.rng.IntN(16) == 0 {
		l.note("OpenOutbox again")
		p.reopen()
	}
	if l.rng.IntN(3) > 0 {
		l.unit(t, p)
	} else {
		l.order(t, p)
	}

	reading := l.sites[l.rng.IntN(len(l.sites))]
	reading.view(func(r storage.OutboxReader) {
		for range 3 {
			l.question(r)
		}
		if l.rng.IntN(4) == 0 {
			l.lines = append(l.lines, overview(r)...)
		}
	})
}

// unit changes a lane.
func (l *ledger) unit(t *testing.T, p *outboxSite) {
	t.Helper()
	lane, gone := l.lane(), l.gone
	l.note("UpdateLane %q", lane)
	committed := l.attempt(t, "UpdateLane", func(ctx context.Context, end func() error) error {
		return p.store.UpdateLane(ctx, lane, func(w storage.LaneWriter) error {
			for range 1 + l.rng.IntN(7) {
				l.change(w, lane)
			}
			l.lines = append(l.lines, interior(w)...)
			return end()
		})
	})
	if !committed {
		l.gone = gone
	}
}

// There are only a few names, so that they often collide.
func (l *ledger) lane() outbox.Lane {
	return outbox.Lane{Workspace: pick(&l.script, []string{"w", "W", "ü 'x'"}), Session: pick(&l.script, []string{"s", "S"})}
}

func (l *ledger) workspace() string { return l.lane().Workspace }
func (l *ledger) owner() string     { return pick(&l.script, []string{"a", "A", "b"}) }
func (l *ledger) token() string     { return fmt.Sprint("t", l.rng.IntN(6)) }

// moment returns the zero time, one of a few times, or one in the far future.
func (l *ledger) moment() time.Time {
	switch l.rng.IntN(8) {
	case 0:
		return time.Time{}
	case 1:
		return moment(1_000_000 + l.rng.Int64N(3))
	}
	return moment(l.rng.Int64N(40))
}

// fresh returns a time that no other record has.
func (l *ledger) fresh() time.Time { l.clock++; return moment(l.clock) }

// entry returns a random valid entry of a lane.
func (l *ledger) entry(lane outbox.Lane, id string) outbox.Entry {
	e := prompt(lane, id)
	e.Text = fmt.Sprintf("text %d ü\x00\n", l.rng.IntN(1000))
	e.Status = pick(&l.script, statuses())
	if e.Status == outbox.StatusParked {
		e.ParkedFrom, e.ParkedError, e.Reason = pick(&l.script, statuses()[:4]), l.lastError(), "ü"
	}
	if l.rng.IntN(3) == 0 {
		e.SendToken = l.token()
	}
	e.Model = pick(&l.script, [][]byte{nil, []byte("1"), []byte(`{"a":"<ü>"}`)})
	e.LastError, e.Unknown = l.lastError(), l.rng.IntN(2) == 0
	e.Attempts, e.FailedNo, e.VerifyAttempts, e.TransientFails = l.rng.IntN(5), l.rng.IntN(5), l.rng.IntN(5), l.rng.IntN(5)
	e.AttemptNo = e.FailedNo + l.rng.IntN(2)
	e.AcceptedAt = moment(l.rng.Int64N(40))
	e.LastAttemptAt, e.NextAttemptAt, e.PriorSince = l.moment(), l.moment(), l.moment()
	e.Deliverer, e.PeerID = pick(&l.script, []string{"", "exec"}), pick(&l.script, []string{"", "msg_1"})
	e.TurnWaitSince, e.SameTextSent, e.Receiver = l.moment(), l.rng.IntN(2) == 0, pick(&l.script, []string{"", "0af"})
	return e
}

// change does one random change that keeps the conditions of the interface.
func (l *ledger) change(w storage.LaneWriter, lane outbox.Lane) {
	heads := one(w.Heads())
	l.note("Heads: %v", idsIn(heads))

	switch n := l.rng.IntN(12); {
	case n < 4 || len(heads) == 0:
		l.insert(w, lane)
	case n < 7:
		e := l.entry(lane, pick(&l.script, heads).ID)
		e.ClientMessageID = l.stored(w, e.ID).ClientMessageID
		l.note("Put %s", entryLine(e))
		done(w.Put(e))
	case n < 8:
		l.remove(w, pick(&l.script, heads).ID)
	case n < 9:
		l.finish(w, pick(&l.script, heads).ID)
	case n < 11:
		lease := outbox.Lease{
			Token: l.token(), Owner: l.owner(), Acquired: l.moment(), Until: l.moment(), Renewals: l.small(), EntryID: heads[0].ID,
			Length: time.Duration(l.rng.IntN(4000)-999) * time.Millisecond,
		}
		l.note("PutLease %+v", lease)
		done(w.PutLease(lease))
	default:
		l.note("DropLease")
		done(w.DropLease())
	}
}

// stored reads an entry that exists.
func (l *ledger) stored(w storage.LaneReader, id string) outbox.Entry {
	e := *found(w.Entry(id))
	l.note("Entry %s: %s", id, entryLine(e))
	return e
}

func (l *ledger) insert(w storage.LaneWriter, lane outbox.Lane) {
	l.made++
	e := l.entry(lane, fmt.Sprintf("ob_%03d", l.made*37%1000))
	if l.rng.IntN(2) == 0 {
		e.ClientMessageID = pick(&l.script, ids())
		record := dedupe(lane, e.ClientMessageID, e.ID)
		record.AcceptedAt = l.fresh()
		l.note("PutDedupe %+v", record)
		done(w.PutDedupe(record))
	}
	l.note("Insert %s", entryLine(e))
	done(w.Insert(e))
}

func (l *ledger) remove(w storage.LaneWriter, id string) {
	final := pick(&l.script, []string{outbox.StatusDelivered, outbox.StatusDismissed})
	at := l.fresh()
	l.note("Remove %s, %s at %v", id, final, at)
	done(w.Remove(id, final, at))
}

// finish stores a delivered record of an entry.
func (l *ledger) finish(w storage.LaneWriter, id string) {
	record := storage.DeliveredRecord{Entry: bare(l.stored(w, id)), At: l.fresh(), HookDone: l.rng.IntN(3) == 0}
	if !record.HookDone && l.rng.IntN(2) == 0 {
		record.HookOwner, record.HookUntil, record.HookRuns = l.owner(), l.moment(), l.rng.IntN(3)
		record.HookError = l.lastError()
	}
	l.note("PutDelivered %s", recordLine(record))
	l.gone = append(slices.Clip(l.gone), id)
	done(w.PutDelivered(record))
	l.remove(w, id)
}
