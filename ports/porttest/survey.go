package porttest

import (
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

func surveyTopics() []topic {
	return []topic{{"all subscriptions are surveyed at once", testSurvey}, {"items are found in several queues at once", testFind}, {"an ack can be taken back", testRemoveAck}}
}

// Rules: VIEW-9.1
func testSurvey(t *testing.T, f Factory) {
	s := newSite(t, f)
	check := func(r storage.Reader, bindings []inbox.Binding, deliveries map[string]int64, claims map[string]storage.Claims, backlogs []storage.Backlog) {
		t.Helper()
		same(t, "bindings", one(r.AllBindings()), bindings)
		same(t, "deliveries", one(r.LastDeliveries()), deliveries)
		same(t, "claims", one(r.Claims()), claims)
		positions := []storage.QueuePosition{{Queue: "q", After: 1}, {Queue: "absent"}, {Queue: "Q"}, {Queue: "q"}, {Queue: "q", After: 4}, {Queue: "q", After: 1}}
		same(t, "backlogs", one(r.Backlogs(positions)), backlogs)
		same(t, "no positions", len(one(r.Backlogs(nil))), 0)
	}

	s.view(func(r storage.Reader) {
		check(r, nil, map[string]int64{}, map[string]storage.Claims{}, make([]storage.Backlog, 6))
	})

	s.update(func(w storage.Writer) {
		fill(w, "q", 2) // 1 2
		fill(w, "Q", 1) // 3
		fill(w, "q", 1) // 4
		join(w, "b", "q", "w", "v")
		join(w, "B", "Q", "w")
		join(w, "none", "q")
		done(w.PutLease(lease("b", 2, "w")))
		done(w.PutLease(lease("b", 4, "w")))
		parked := lease("B", 3, "w")
		parked.Parked = true
		done(w.PutLease(parked))
		done(w.PutAck(ack("none", 1, "w")))
		done(w.PutAck(ack("b", 1, "w")))
		one(w.NextPull("w", noon+7))
	})

	after1 := storage.Backlog{Count: 2, First: 2, CreatedAt: noon + 1}
	s.view(func(r storage.Reader) {
		check(r, []inbox.Binding{bind("B", "w"), bind("b", "v"), bind("b", "w")}, map[string]int64{"w": noon + 7},
			map[string]storage.Claims{"B": {Leased: true, Last: 3}, "b": {Leased: true, Last: 4}, "none": {Last: 1}},
			[]storage.Backlog{after1, {}, {Count: 1, First: 3, CreatedAt: noon}, {Count: 3, First: 1, CreatedAt: noon}, {}, after1})
	})
}
