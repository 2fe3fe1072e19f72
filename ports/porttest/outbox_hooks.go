package porttest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

func hookTopics() []outboxTopic {
	return []outboxTopic{
		{"finishing an entry leaves a delivered record", testDelivered},
		{"due hooks are listed oldest first", testDueHooks},
		{"due hooks are selected by workspace", testDueHooksOfWorkspaces},
		{"a claimed hook is not due", testClaimHook},
		{"a settled hook is postponed or done", testSettleHook},
		{"failed hooks are listed oldest first", testFailedHooks},
		{"one of racing workers claims a hook", testHookRacers},
		{"hook routes are stored and replaced", testHookRoutes},
		{"no update of the hook routes is lost", testHookRoutesRacers},
	}
}

// testDelivered finishes an entry like a worker.
// Rules: OUT-7.2
func testDelivered(t *testing.T, f OutboxFactory) {
	p := newOutboxSite(t, f)
	e := everything(home(), "ob_1")
	p.insert(e, prompt(home(), "ob_2"))
	record := storage.DeliveredRecord{
		Entry: e, At: moment(50), HookOwner: "host ü 1", HookUntil: moment(60), HookRuns: 1 << 20, HookError: "failed — ü",
	}

	p.lane(home(), func(w storage.LaneWriter) {
		done(w.PutDelivered(record))
		done(w.Remove("ob_1", outbox.StatusDelivered, moment(30)))
		same(t, "left", idsIn(one(w.Heads())), []string{"ob_2"})
	})
	p.reopen()

	p.view(func(r storage.OutboxReader) {
		same(t, "hooks", hooks(r, moment(60), 9), []storage.DeliveredRecord{record})
		same(t, "entries", idsIn(entries(r, storage.EntryQuery{})), []string{"ob_2"})
		same(t, "figures", figures(r), map[string]int64{"entries.pending": 1})
	})

	ended := receipt(prompt(home(), "ob_2"), moment(51))
	ended.HookDone, ended.HookOwner = true, "a" // a worker without a hook
	p.lane(home(), func(w storage.LaneWriter) {
		done(w.PutDelivered(ended))
		done(w.Remove("ob_2", outbox.StatusDelivered, moment(30)))
	})

	p.must(p.store.SettleHook(t.Context(), "ob_2", "a", false, moment(0), "")) // has no claim to end
	p.view(func(r storage.OutboxReader) {
		same(t, "SettleHook must leave a finished hook alone: DueHooks", hooks(r, moment(1000), 9), []storage.DeliveredRecord{record})
	})
	p.claims(claimed("ob_2", "a", time.Time{}), "a", 0, nil)
}

// claimed returns a record as a worker has seen it, with owner's claim on the hook
// until a time.
func claimed(id, owner string, until time.Time) storage.DeliveredRecord {
	return storage.DeliveredRecord{Entry: outbox.Entry{ID: id}, HookOwner: owner, HookUntil: until}
}

// claims calls ClaimHook and checks the record that it returns. Nil means that nothing
// must change.
func (p *outboxSite) claims(seen storage.DeliveredRecord, owner string, until int64, want *storage.DeliveredRecord) {
	p.t.Helper()
	got, ok, err := p.store.ClaimHook(p.t.Context(), seen, owner, moment(until))
	p.must(err)
	got.Entry = bare(got.Entry)
	what := fmt.Sprintf("ClaimHook of %s by %s until %d", seen.Entry.ID, owner, until)
	if seen.HookUntil.Nanosecond()%int(time.Millisecond) != 0 {
		what += ", which must cut seen.HookUntil to milliseconds"
	}
	same(p.t, what+": ok", ok, want != nil)
	if ok && want != nil {
		same(p.t, what, got, *want)
	}
}

// Rules: OUT-7.8
func testDueHooks(t *testing.T, f OutboxFactory) {
	p := newOutboxSite(t, f)
	var want []storage.DeliveredRecord
	for i := range int64(7) {
		place := i * 3 % 7
		record := receipt(everything(append(neighbours(), home())[place%5], fmt.Sprint("ob_", i)), moment(place))
		switch place {
		case 1:
			record.HookOwner, record.HookUntil = "a", moment(100)
		case 2:
			record.HookUntil = moment(101) // again later, and nobody has it
		case 3:
			record.HookOwner, record.HookUntil = "b", moment(101)
		case 4:
			record.HookDone = true
		}
		p.deliver(record)
	}

	p.view(func(r storage.OutboxReader) {
		all := hooks(r, moment(101), 9)
		var at []int64
		for _, record := range all {
			at = append(at, record.At.Sub(moment(0)).Milliseconds())
		}
		same(t, "all, oldest delivery first", at, []int64{0, 1, 2, 3, 5, 6})

		want = append(append(want, all[:2]...), all[4:]...)
		same(t, "due", hooks(r, moment(100), 9), want)
		same(t, "due with a limit", hooks(r, moment(100), 3), want[:3])
		same(t, "due a moment earlier", len(hooks(r, moment(99), 9)), 3)
		same(t, "none", hooks(r, moment(100), 0), nil)
		same(t, "due, or set far ahead", bareRecords(one(r.DueHooks(storage.WorkspaceFilter{}, moment(99), moment(100), 9))), slices.Delete(all, 1, 2))
		same(t, "due, or set further ahead", len(one(r.DueHooks(storage.WorkspaceFilter{}, moment(99), moment(101), 9))), 3)
	})
}

// only returns a filter for the named workspaces.
func only(workspaces ...string) storage.WorkspaceFilter {
	return storage.WorkspaceFilter{Wants: func(workspace string) bool { return slices.Contains(workspaces, workspace) }, Prefixes: workspaces}
}

// Rules: OUT-7.12
func testDueHooksOfWorkspaces(t *testing.T, f OutboxFactory) {
	p := newOutboxSite(t, f)
	for i, workspace := range []string{"a", "team-2", "team", "Team-1", "team-1", "ü 'x'", "team-2", "team-1", "team-1", "z"} {
		record := receipt(prompt(outbox.Lane{Workspace: workspace, Session: "s"}, fmt.Sprint(i)), moment(int64(i)))
		switch i {
		case 6:
			record.HookUntil = moment(1000) // after beyond
		case 7:
			record.HookUntil = moment(101)
		case 8:
			record.HookDone = true
		}
		p.deliver(record)
	}

	isTeam := func(workspace string) bool { return strings.HasPrefix(workspace, "team-") }
	endsInOne := func(workspace string) bool { return strings.HasSuffix(workspace, "-1") }
	p.view(func(r storage.OutboxReader) {
		due := func(filter storage.WorkspaceFilter, limit int) (ids string) {
			for _, record := range one(r.DueHooks(filter, moment(100), moment(999), limit)) {
				ids += record.Entry.ID
			}
			return ids
		}
		same(t, "all", due(storage.WorkspaceFilter{}, 9), "01234569")
		same(t, "one name", due(only("team"), 9), "2")
		same(t, "the limit counts only selected records", due(only("z"), 1), "9")
		same(t, "several names, the oldest first", due(only("z", "ü 'x'", "team-2"), 3), "156")
		same(t, "a name without records", due(only("tea"), 9), "")
		same(t, "no name", due(only(), 9), "")
		same(t, "a prefix", due(storage.WorkspaceFilter{Wants: isTeam, Prefixes: []string{"team-"}}, 9), "146")
		same(t, "overlapping prefixes", due(storage.WorkspaceFilter{Wants: isTeam, Prefixes: []string{"team-", "t"}}, 9), "146")
		same(t, "an empty prefix", due(storage.WorkspaceFilter{Wants: endsInOne, Prefixes: []string{""}}, 9), "34")
	})
}

// Rules: OUT-7.7
func testClaimHook(t *testing.T, f OutboxFactory) {
	p := newOutboxSite(t, f)
	record := receipt(everything(home(), "ob_1"), moment(1))
	p.deliver(record, receipt(prompt(home(), "ob_2"), moment(2)))
	now := func(owner string, until int64, runs int) *storage.DeliveredRecord {
		c := record
		c.HookOwner, c.HookUntil, c.HookRuns = owner, moment(until), runs
		return &c
	}

	p.claims(claimed("ob_absent", "", time.Time{}), "a", 9, nil)
	p.claims(claimed("ob_1", "", moment(0)), "a", 20, nil) // it was never due at a time
	p.claims(claimed("ob_1", "", time.Time{}), "a", 20, now("a", 20, 1))
	p.claims(claimed("ob_1", "", time.Time{}), "b", 29, nil)
	p.claims(claimed("ob_1", "a", moment(19)), "b", 29, nil)
	p.claims(claimed("ob_1", "A", moment(20)), "b", 29, nil)
	p.claims(claimed("ob_1", "", time.Time{}), "a", 25, now("a", 25, 1)) // goes on
	p.reopen()

	p.claims(claimed("ob_1", "a", moment(20)), "b", 34, nil) // was renewed since
	p.claims(claimed("ob_1", "a", moment(25).Add(time.Microsecond)), "b", 35, now("b", 35, 2))
	p.claims(claimed("ob_1", "a", moment(25)), "a", 36, nil)
	p.view(func(r storage.OutboxReader) {
		same(t, "hooks while it runs", len(hooks(r, moment(34), 9)), 1)
		same(t, "hooks later", hooks(r, moment(35), 1), []storage.DeliveredRecord{*now("b", 35, 2)})
	})

	p.must(p.store.SettleHook(t.Context(), "ob_1", "b", false, moment(99), ""))
	p.claims(claimed("ob_1", "b", moment(35)), "a", 60, nil)
	p.claims(claimed("ob_1", "", moment(99)), "a", 60, now("a", 60, 3))
	p.must(p.store.SettleHook(t.Context(), "ob_1", "a", true, moment(0), ""))
	p.claims(claimed("ob_1", "a", moment(60)), "a", 1001, nil)
	p.claims(claimed("ob_1", "", time.Time{}), "b", 1001, nil)
}

// Rules: OUT-7.4, OUT-7.5, OUT-7.13
func testSettleHook(t *testing.T, f OutboxFactory) {
	p := newOutboxSite(t, f)
	ctx := t.Context()
	record := receipt(everything(home(), "ob_1"), moment(1))
	p.deliver(record, receipt(everything(home(), "ob_2"), moment(2)))
	now := func(what string, until int64, want ...storage.DeliveredRecord) {
		t.Helper()
		p.view(func(r storage.OutboxReader) { same(t, what, hooks(r, moment(until), 1), want) })
	}

	p.must(p.store.SettleHook(ctx, "ob_absent", "a", true, moment(0), ""))
	record.HookOwner, record.HookUntil, record.HookRuns = "a", moment(20), 1
	p.claims(claimed("ob_1", "", time.Time{}), "a", 20, &record)
	p.must(p.store.SettleHook(ctx, "ob_1", "b", true, moment(0), ""))
	p.must(p.store.SettleHook(ctx, "ob_1", "b", false, moment(999), "of another owner"))
	now("settled by another owner", 20, record)

	record.HookOwner, record.HookUntil, record.HookError = "", moment(40), strings.Repeat("👋", outbox.MaxErrorBytes/4)
	p.must(p.store.SettleHook(ctx, "ob_1", "a", false, moment(40), record.HookError))
	now("again later", 40, record)
	p.view(func(r storage.OutboxReader) { same(t, "not before", idOf(hooks(r, moment(39), 1)), "ob_2") })

	record.HookOwner, record.HookUntil, record.HookRuns = "b", moment(50), 2
	p.claims(claimed("ob_1", "", moment(40)), "b", 50, &record)
	p.must(p.store.SettleHook(ctx, "ob_1", "a", true, moment(0), ""))
	now("settled by its last owner", 50, record)

	p.must(p.store.SettleHook(ctx, "ob_1", "b", true, moment(0), "to be ignored")) // even past its time
	p.reopen()
	p.view(func(r storage.OutboxReader) {
		same(t, "done", idOf(hooks(r, moment(1000), 1)), "ob_2")
		same(t, "the other", bare(hooks(r, moment(1000), 1)[0].Entry), everything(home(), "ob_2"))
		if prompts, ok := r.(storage.PromptReader); ok {
			same(t, "HookError of a finished hook", found(prompts.Prompt("ob_1")).HookError, "")
		}
	})

	p.must(p.store.SettleHook(ctx, "ob_1", "b", false, moment(60), ""))
	p.view(func(r storage.OutboxReader) {
		same(t, "SettleHook must leave a finished hook alone: DueHooks", idOf(hooks(r, moment(1000), 1)), "ob_2")
	})
	p.forgettable(1)
	p.forgets(1000, 9, 1)
}

func idOf(records []storage.DeliveredRecord) string {
	if len(records) == 0 {
		return ""
	}
	return records[0].Entry.ID
}

// testHookRacers lets many workers claim one record at once, and again after its time.
// In the end, all call SettleHook.
// Rules: OUT-7.2
func testHookRacers(t *testing.T, f OutboxFactory) {
	const racers = 16
	p := newOutboxSite(t, f)
	stores := []OutboxStore{p.store, p.another()}
	p.deliver(receipt(everything(home(), "ob_1"), moment(1)))
	seen := claimed("ob_1", "", time.Time{})

	for round := range 3 {
		until := int64(round*100 + 100)
		won := make([]bool, racers)
		together(t, racers, func(i int) (err error) {
			_, won[i], err = stores[i%2].ClaimHook(t.Context(), seen, fmt.Sprint("r", round, " ", i), moment(until))
			return err
		})

		winners := 0
		for _, ok := range won {
			if ok {
				winners++
			}
		}
		same(t, "winners", winners, 1)
		p.view(func(r storage.OutboxReader) { seen = hooks(r, moment(until), 1)[0] })
		same(t, "runs", seen.HookRuns, round+1)
	}
}

// Rules: OUT-7.11
func testHookRoutes(t *testing.T, f OutboxFactory) {
	p := newOutboxSite(t, f)
	same(t, "routes at first", len(answer(p.store.HookRoutes(t.Context()))(t)), 0)
	if finder, ok := p.place.(OutboxFinder); ok {
		same(t, "reading the routes has created a database", finder.Exists(t), false)
	}

	const expiry = 1 << 33 // so far away that no store may forget the routes
	var before outbox.HookRoutes
	for _, routes := range []outbox.HookRoutes{{"": expiry, "ü 'x' *": expiry + 1}, {"w": expiry + 2}} {
		p.must(p.store.UpdateHookRoutes(t.Context(), func(old outbox.HookRoutes) outbox.HookRoutes {
			same(t, "the routes that change gets", fmt.Sprint(old), fmt.Sprint(before))
			return routes
		}))
		p.reopen()
		same(t, "stored routes", answer(p.store.HookRoutes(t.Context()))(t), routes)
		before = routes
	}
}

// Rules: OUT-7.11
func testHookRoutesRacers(t *testing.T, f OutboxFactory) {
	const racers = 4
	p := newOutboxSite(t, f)
	p.insert(prompt(home(), "ob_1")) // creates the database
	stores := []OutboxStore{p.store, p.another()}
	together(t, racers, func(i int) error {
		return stores[i%2].UpdateHookRoutes(t.Context(), func(old outbox.HookRoutes) outbox.HookRoutes {
			return old.Renew([]string{fmt.Sprint("w", i)}, time.Unix(1<<33, 0))
		})
	})
	same(t, "routes", len(answer(p.store.HookRoutes(t.Context()))(t)), racers)
}

// Rules: OUT-7.14
func testFailedHooks(t *testing.T, f OutboxFactory) {
	p := newOutboxSite(t, f)
	failed := func(id string, ms int64) storage.DeliveredRecord {
		record := receipt(prompt(home(), id), moment(ms))
		record.HookOwner, record.HookUntil, record.HookError = "a", moment(500), "failed — ü"
		return record
	}
	oldest, tied, newest := failed("ob_2", 1), failed("ob_3", 1), failed("ob_1", 2)
	p.deliver(newest, tied, oldest, receipt(prompt(home(), "ob_untried"), moment(0)))

	p.view(func(r storage.OutboxReader) {
		same(t, "all", one(r.FailedHooks(9)), []outbox.FailedHook{oldest.FailedHook(), tied.FailedHook(), newest.FailedHook()})
		same(t, "up to a limit", one(r.FailedHooks(1)), []outbox.FailedHook{oldest.FailedHook()})
	})
	p.must(p.store.SettleHook(t.Context(), "ob_2", "a", true, time.Time{}, ""))
	p.view(func(r storage.OutboxReader) {
		same(t, "after a success", one(r.FailedHooks(1)), []outbox.FailedHook{tied.FailedHook()})
	})
}
