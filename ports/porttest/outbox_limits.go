package porttest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// These tests are those of limits.go for the outbox.
func outboxLimitTopics() []outboxTopic {
	return []outboxTopic{
		{"the largest values of an entry are kept", testLargestEntries},
		{"similar ids of clients stay apart", testSimilarClientIDs},
		{"distant times of leases and hooks are kept", testDistantUpkeep},
	}
}

// distantMoment returns a time in the year 2159, ms milliseconds after [distant].
func distantMoment(ms int64) time.Time { return time.UnixMilli(distant*1000 + ms).UTC() }

// longestLanes returns the lanes with the longest names. Any two differ only in the last byte of a name or of both.
func longestLanes() (lanes []outbox.Lane) {
	for _, workspace := range twins(domain.MaxLabelBytes) {
		for _, session := range twins(domain.MaxLabelBytes) {
			lanes = append(lanes, outbox.Lane{Workspace: workspace, Session: session})
		}
	}
	return lanes
}

func largestEntry(lane outbox.Lane, id string) outbox.Entry {
	e := everything(lane, id)
	e.ClientMessageID, e.UserID, e.Model = lane.Session, lane.Workspace, []byte(exactJSON)
	e.LastError = strings.Repeat("👋", outbox.MaxErrorBytes/4)
	e.ParkedError = e.LastError
	e.AcceptedAt, e.LastAttemptAt = distantMoment(1), distantMoment(2)
	e.NextAttemptAt, e.PriorSince = distantMoment(3), distantMoment(4)
	return e
}

func testLargestEntries(t *testing.T, f OutboxFactory) {
	p := newOutboxSite(t, f)
	var stored []outbox.Entry
	for i, lane := range longestLanes() {
		inserted, put := largestEntry(lane, fmt.Sprint("ob_i", i)), largestEntry(lane, fmt.Sprint("ob_p", i))
		put.ClientMessageID = ""
		small := prompt(lane, put.ID)
		small.UserID, small.Model, small.AcceptedAt = put.UserID, put.Model, put.AcceptedAt
		small.Text = put.Text
		p.lane(lane, func(w storage.LaneWriter) {
			done(w.Insert(inserted))
			done(w.Insert(small))
			done(w.Put(put))
		})
		stored = append(stored, inserted, put)
	}
	p.reopen()

	p.view(func(r storage.OutboxReader) { same(t, "Entries", bares(entries(r, storage.EntryQuery{})), stored) })
	for _, lane := range longestLanes() {
		p.lane(lane, func(w storage.LaneWriter) { same(t, "Held", one(w.Held()), 2) })
	}
}

// A store that confuses two ids refuses a new prompt as a duplicate.
func testSimilarClientIDs(t *testing.T, f OutboxFactory) {
	p := newOutboxSite(t, f)
	stored := map[outbox.Lane][]outbox.Dedupe{}
	for i, lane := range longestLanes() {
		for j, id := range append(twins(domain.MaxLabelBytes), "id", "ID", "id ", "1", "01", "é", "e") {
			record := dedupe(lane, id, fmt.Sprint("ob_", i, "_", j))
			record.Digest, record.AcceptedAt = outbox.Acceptance{Text: record.EntryID}.Digest(), distantMoment(1)
			stored[lane] = append(stored[lane], record)
		}
		p.lane(lane, func(w storage.LaneWriter) {
			for _, record := range stored[lane] {
				done(w.PutDedupe(record))
			}
		})
	}
	p.reopen()

	for lane, records := range stored {
		p.lane(lane, func(w storage.LaneWriter) {
			for _, want := range records {
				same(t, "Dedupe", found(w.Dedupe(want.ClientMessageID)), &want)
			}
		})
	}
}

func testDistantUpkeep(t *testing.T, f OutboxFactory) {
	p := newOutboxSite(t, f)
	lane := longestLanes()[0]
	lease := storage.LaneLease{Lane: lane, Lease: turn("t")}
	lease.Acquired, lease.Until, lease.Length = distantMoment(1), distantMoment(2), (1<<32+1)*time.Millisecond
	hold := outbox.Hold{Reason: "why", Since: distantMoment(3)}
	record := receipt(largestEntry(lane, "ob_1"), distantMoment(4))
	record.HookUntil = distantMoment(5)
	p.lane(lane, func(w storage.LaneWriter) { done(w.PutLease(lease.Lease)) })
	p.must(p.store.Hold(t.Context(), lane.Workspace, hold))
	p.must(p.store.Count(t.Context(), map[string]int64{"sent": large}, map[string]int64{"last": distantMoment(6).UnixMilli()}))
	p.deliver(record)
	p.reopen()

	p.view(func(r storage.OutboxReader) {
		dueAt := func(ms int64) []storage.DeliveredRecord {
			return bareRecords(one(r.DueHooks(storage.WorkspaceFilter{}, distantMoment(ms), distantMoment(99), 9)))
		}
		same(t, "Leases", one(r.Leases()), []storage.LaneLease{lease})
		same(t, "Holds", one(r.Holds()), []storage.WorkspaceHold{{Workspace: lane.Workspace, Hold: hold}})
		same(t, "Figures", figures(r), map[string]int64{"sent": large, "last": distantMoment(6).UnixMilli()})
		same(t, "DueHooks before HookUntil", dueAt(4), nil)
		same(t, "DueHooks at HookUntil", dueAt(5), []storage.DeliveredRecord{record})
	})
}
