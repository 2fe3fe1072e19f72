package porttest

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// capabilityTopics check what makes an outbox faster.
func capabilityTopics() []outboxTopic {
	return []outboxTopic{
		{"several lanes commit together", testSeveralLanesCommitTogether},
		{"changes of several callers share a transaction", testChangesShareATransaction},
		{"the last number changes with an insert", testLastSeqChangesWithAnInsert},
		{"due lanes of some workspaces keep their order", testDueLanesOfKeepsTheOrder},
	}
}

// Rules: OUT-1.9
func testSeveralLanesCommitTogether(t *testing.T, f OutboxFactory) {
	p := newOutboxSite(t, f)
	updateTogether := storage.CapabilitiesOf(p.another()).Outbox.UpdateTogether
	if updateTogether == nil {
		t.Skip("the store has no UpdateTogether")
	}

	other := neighbours()[0]
	for _, c := range []struct {
		end  error
		want int
	}{{errors.New("refused"), 0}, {nil, 3}} {
		held := 0
		err := updateTogether(t.Context(), func(open func(outbox.Lane) storage.LaneWriter) (err error) {
			for i, lane := range []outbox.Lane{home(), other, home()} {
				err = errors.Join(err, open(lane).Insert(prompt(lane, fmt.Sprint("ob_", i))))
			}
			held, _ = open(home()).Held()
			return errors.Join(err, c.end)
		})

		if !errors.Is(err, c.end) || held != 2 {
			t.Errorf("it ended with %v, and saw %d entries in the lane", err, held)
		}
		p.view(func(r storage.OutboxReader) { same(t, "entries", len(entries(r, storage.EntryQuery{})), c.want) })
	}
}

func testChangesShareATransaction(t *testing.T, f OutboxFactory) {
	p := newOutboxSite(t, f)
	updateLanes := storage.CapabilitiesOf(p.store).Outbox.UpdateLanes
	if updateLanes == nil {
		t.Skip("the store has no UpdateLanes")
	}
	running := receipt(prompt(home(), "ob_run"), moment(1))
	running.HookOwner, running.HookUntil, running.HookRuns = "b", moment(500), 1
	p.deliver(running)

	refusal, other := errors.New("refused"), neighbours()[0]
	changes := []*storage.LaneChange{
		{Lane: home(), Apply: func(w storage.SharedLaneWriter) error { return w.SettleHook("ob_run", "b", true, time.Time{}, "") }},
		{Lane: neighbours()[1], Apply: func(storage.SharedLaneWriter) error { return refusal }},
		{Lane: other, Apply: func(w storage.SharedLaneWriter) error { return w.Insert(prompt(other, "ob_1")) }},
	}
	p.must(updateLanes(t.Context(), changes))

	for i, want := range []error{nil, refusal, nil} {
		if !errors.Is(changes[i].Err, want) {
			t.Errorf("change %d ended with %v, want %v", i, changes[i].Err, want)
		}
	}
	p.view(func(r storage.OutboxReader) {
		same(t, "entries", idsIn(entries(r, storage.EntryQuery{})), []string{"ob_1"})
		same(t, "due hooks", hooks(r, moment(1000), 9), nil)
	})
}

// Rules: OUT-3.7
func testLastSeqChangesWithAnInsert(t *testing.T, f OutboxFactory) {
	p := newOutboxSite(t, f)
	lastSeq := p.another().Capabilities().LastSeq
	if lastSeq == nil {
		t.Skip("the store has no LastSeq")
	}
	last := func() int64 {
		n, err := lastSeq(t.Context())
		p.must(err)
		return n
	}

	same(t, "without a database", last(), 0)
	p.insert(prompt(home(), "ob_1"))
	first := last()
	same(t, "without a change", last(), first)

	p.lane(home(), func(w storage.LaneWriter) { done(w.Remove("ob_1", outbox.StatusDelivered, moment(30))) })
	p.insert(prompt(home(), "ob_2"))
	if second := last(); first == 0 || second == first {
		t.Errorf("two inserts gave %d and %d", first, second)
	}
}

// testDueLanesOfKeepsTheOrder has more entries than a store reads at once. It asks before and
// after a worker has left its mark.
// Rules: OUT-3.8
func testDueLanesOfKeepsTheOrder(t *testing.T, f OutboxFactory) {
	p := newOutboxSite(t, f)
	crowd, odd := outbox.Lane{Workspace: "a", Session: "s"}, `b"ü\`
	p.lane(crowd, func(w storage.LaneWriter) {
		for i := range 200 {
			done(w.Insert(ripe(crowd, fmt.Sprint("ob_", i), outbox.StatusPending, when([]int64{1 << 62, -9000}[i%2]))))
		}
	})
	for i, ms := range []int64{1 << 62, -5, 5, 3_600_001} {
		p.insert(ripe(outbox.Lane{Workspace: odd, Session: fmt.Sprint(i)}, fmt.Sprint("ob_b", i), outbox.StatusPending, when(ms)))
	}
	interrupted := ripe(outbox.Lane{Workspace: "c", Session: "s"}, "ob_c", outbox.StatusVerifying, when(1<<62))
	interrupted.SendToken = "t"
	p.insert(interrupted)

	compare := func(r storage.OutboxReader) {
		for _, names := range [][]string{nil, {"a"}, {odd}, {"c"}, {odd, "c"}, {"a", odd, "c"}} {
			wanted := func(name string) bool { return slices.Contains(names, name) }
			got := []storage.DueLane{}
			done(r.DueLanesOf(wanted, moment(0), moment(3_600_000), func(l storage.DueLane) bool {
				got = append(got, l)
				return true
			}))
			same(t, fmt.Sprint(names), got, slices.DeleteFunc(due(r), func(l storage.DueLane) bool { return !wanted(l.Lane.Workspace) }))
		}
	}

	p.view(compare)
	p.must(p.another().Count(t.Context(), nil, map[string]int64{"loop_ms": 1}))
	p.view(compare)
}
