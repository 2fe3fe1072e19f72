package porttest

import (
	"fmt"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

func listTopics() []outboxTopic {
	return []outboxTopic{
		{"lists obey every field of a query", testEntryList},
		{"lists obey the bounds of checks", testCheckBounds},
		{"an unreadable row harms no other", testUnreadable},
		{"figures are counted", testFigures},
	}
}

// crowd stores entries with all statuses in several lanes, not ordered by name.
func (p *outboxSite) crowd() []outbox.Entry {
	p.t.Helper()
	var all []outbox.Entry
	for i := range 24 {
		lane := append(neighbours(), home())[i*7%5]
		e := prompt(lane, fmt.Sprintf("ob_%02d", i*5%24))
		e.Status = statuses()[i*3%5]
		if e.Status == outbox.StatusParked {
			e.ParkedFrom = outbox.StatusPending
		}
		e.Model = []byte("1")
		all = append(all, e)
	}
	p.insert(all...)
	return all
}

func statuses() []string {
	return []string{outbox.StatusPending, outbox.StatusDelivering, outbox.StatusVerifying, outbox.StatusError, outbox.StatusParked}
}

// testEntryList asks with all combinations of the fields of a query.
// Rules: OUT-9.1
func testEntryList(t *testing.T, f OutboxFactory) {
	p := newOutboxSite(t, f)
	all := p.crowd()
	p.view(func(r storage.OutboxReader) {
		for i, e := range entries(r, storage.EntryQuery{}) { // learn their places
			same(t, "all", bare(e), all[i])
			all[i].Seq = e.Seq
		}

		for _, query := range entryQueries(all) {
			var want []outbox.Entry
			for _, e := range all {
				fits := (query.Workspace == "" || e.WorkspaceID == query.Workspace) &&
					(query.Session == "" || e.SessionID == query.Session) &&
					(query.Status == "" || e.Status == query.Status) && e.Seq > query.AfterSeq
				if !fits || query.Limit > 0 && len(want) == query.Limit {
					continue
				}
				if query.HeadsOnly {
					e.Text, e.Model = "", nil
				}
				want = append(want, bare(e))
			}
			same(t, fmt.Sprintf("%+v", query), bares(entries(r, query)), want)
		}
	})
	p.pages(all)
}

func entryQueries(all []outbox.Entry) []storage.EntryQuery {
	var queries []storage.EntryQuery
	for _, lane := range []outbox.Lane{{}, {Workspace: "w"}, {Workspace: "w", Session: "s"}, {Workspace: "absent"}, {Workspace: "w", Session: "absent"}} {
		for _, status := range append(statuses(), "", outbox.StatusUnreadable, "absent") {
			for _, after := range []int64{0, all[3].Seq, all[len(all)-1].Seq} {
				for _, limit := range []int{0, 1, 4, 1000} {
					queries = append(queries, storage.EntryQuery{
						Workspace: lane.Workspace, Session: lane.Session, Status: status, AfterSeq: after, Limit: limit,
						HeadsOnly: limit == 4,
					})
				}
			}
		}
	}
	return queries
}

// pages reads the list page by page with AfterSeq while entries are removed.
func (p *outboxSite) pages(all []outbox.Entry) {
	p.t.Helper()
	var walked []string
	query := storage.EntryQuery{Limit: 5, HeadsOnly: true}
	for {
		var page []outbox.Entry
		p.view(func(r storage.OutboxReader) { page = entries(r, query) })
		if len(page) == 0 {
			break
		}
		walked = append(walked, idsIn(page)...)
		last := page[len(page)-1]
		query.AfterSeq = last.Seq
		p.lane(last.Lane(), func(w storage.LaneWriter) { done(w.Remove(last.ID, outbox.StatusDismissed, moment(30))) })
	}
	same(p.t, "walked", walked, idsIn(all))
}

// testUnreadable makes an entry between two others unreadable.
// Rules: OUT-12.1
func testUnreadable(t *testing.T, f OutboxFactory) {
	p := newOutboxSite(t, f)
	breaker, ok := p.place.(OutboxBreaker)
	if !ok {
		t.Skip("rows of this place cannot be broken")
	}

	broken := ripe(home(), "ob_2", outbox.StatusPending, time.Time{})
	broken.ClientMessageID = "d"
	p.insert(ripe(home(), "ob_1", outbox.StatusPending, moment(99)), broken, ripe(home(), "ob_3", outbox.StatusPending, moment(98)))
	p.lane(home(), func(w storage.LaneWriter) { done(w.PutDedupe(dedupe(home(), "d", "ob_2"))) })
	before := p.counted()
	breaker.BreakEntry(t, "ob_2")

	checkBroken := func(e outbox.Entry) {
		t.Helper()
		same(t, "what can be read", []any{e.ID, e.Lane(), e.AcceptedAt, e.Status, e.Seq},
			[]any{"ob_2", home(), moment(1), outbox.StatusUnreadable, before["ob_2"][0]})
		if e.LastError == "" {
			t.Error("it is not said what is wrong")
		}
	}

	p.view(func(r storage.OutboxReader) {
		for _, heads := range []bool{false, true} {
			list := entries(r, storage.EntryQuery{Workspace: "w", Session: "s", HeadsOnly: heads})
			same(t, "listed", idsIn(list), []string{"ob_1", "ob_2", "ob_3"})
			checkBroken(list[1])
			only := entries(r, storage.EntryQuery{Status: outbox.StatusUnreadable, HeadsOnly: heads})
			same(t, "by status", idsIn(only), []string{"ob_2"})
			checkBroken(only[0])
		}
		same(t, "the others", idsIn(entries(r, storage.EntryQuery{Status: outbox.StatusPending})), []string{"ob_1", "ob_3"})
		same(t, "page", idsIn(entries(r, storage.EntryQuery{AfterSeq: before["ob_1"][0], Limit: 1})), []string{"ob_2"})
		same(t, "figures", figures(r), map[string]int64{"entries.pending": 2, "entries.unreadable": 1})
		same(t, "due lanes", dueLines(r, moment(50), moment(1000)), nil)
	})

	p.lane(home(), func(w storage.LaneWriter) {
		heads := one(w.Heads())
		same(t, "heads", idsIn(heads), []string{"ob_1", "ob_2", "ob_3"})
		checkBroken(heads[1])
		same(t, "text in heads", heads[1].Text, "")
		same(t, "held", one(w.Held()), 3)
		checkBroken(*found(w.Entry("ob_2")))
		done(w.Remove("ob_2", outbox.StatusDismissed, moment(30)))
		same(t, "final", found(w.Dedupe("d")).Final, outbox.StatusDismissed)
		same(t, "held after the removal", one(w.Held()), 2)
	})
	p.view(func(r storage.OutboxReader) {
		same(t, "left", idsIn(entries(r, storage.EntryQuery{})), []string{"ob_1", "ob_3"})
	})

	breaker.BreakEntry(t, "ob_3")
	same(t, "cleaned", answer(p.store.Clean(t.Context(), "w", moment(0)))(t), 3)
}

func testFigures(t *testing.T, f OutboxFactory) {
	p := newOutboxSite(t, f)
	ctx := t.Context()
	p.must(p.store.Count(ctx, map[string]int64{"sent": 2, "lost": 1}, map[string]int64{"last tick": 77}))
	p.must(p.store.Count(ctx, map[string]int64{"sent": 3, "ü 'x'": 1 << 60}, map[string]int64{"last tick": 7}))
	p.must(p.store.Count(ctx, nil, map[string]int64{"mark": -1}))
	p.must(p.store.Count(ctx, map[string]int64{"lost": -1}, nil))
	want := map[string]int64{"sent": 5, "ü 'x'": 1 << 60, "last tick": 7, "mark": -1}
	p.view(func(r storage.OutboxReader) { same(t, "counted", figures(r), want) })

	for _, e := range p.crowd() {
		want["entries."+e.Status]++
	}

	second := p.on(p.another())
	together(t, 8, func(i int) error {
		return []OutboxStore{p.store, second.store}[i%2].Count(ctx, map[string]int64{"sent": 1}, nil)
	})
	want["sent"] += 8
	p.reopen()
	p.view(func(r storage.OutboxReader) { same(t, "with entries", figures(r), want) })
}

// testCheckBounds stores entries on both sides of each bound.
// Rules: OUT-14.9
func testCheckBounds(t *testing.T, f OutboxFactory) {
	p := newOutboxSite(t, f)
	bounds := storage.CheckBounds{Since: moment(10), Now: moment(20), Beyond: moment(30)}
	var selected []string
	for _, c := range []struct {
		id         string
		change     func(*outbox.Entry)
		isSelected bool
	}{
		{"ob_no_time", func(*outbox.Entry) {}, true},
		{"ob_known", func(e *outbox.Entry) { e.Unknown = false }, false},
		{"ob_waiting", func(e *outbox.Entry) { e.Status = outbox.StatusVerifying }, false},
		{"ob_old", func(e *outbox.Entry) { e.LastAttemptAt = moment(9) }, false},
		{"ob_never_sent", func(e *outbox.Entry) { e.AcceptedAt, e.LastAttemptAt = moment(10), time.Time{} }, true},
		{"ob_now", func(e *outbox.Entry) { e.NextAttemptAt = moment(20) }, true},
		{"ob_soon", func(e *outbox.Entry) { e.NextAttemptAt = moment(21) }, false},
		{"ob_late", func(e *outbox.Entry) { e.NextAttemptAt = moment(30) }, false},
		{"ob_beyond", func(e *outbox.Entry) { e.NextAttemptAt = moment(31) }, true},
	} {
		e := prompt(home(), c.id)
		e.Status, e.Unknown, e.LastAttemptAt = outbox.StatusError, true, moment(10)
		c.change(&e)
		p.insert(e)
		if c.isSelected {
			selected = append(selected, c.id)
		}
	}

	p.view(func(r storage.OutboxReader) {
		query := storage.EntryQuery{Status: outbox.StatusError, Checks: bounds, HeadsOnly: true}
		all := entries(r, query)
		same(t, "all", idsIn(all), selected)

		query.Workspace, query.AfterSeq, query.Limit = home().Workspace, all[0].Seq, 2
		same(t, "a page", idsIn(entries(r, query)), selected[1:3])
	})
}
