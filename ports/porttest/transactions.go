package porttest

import (
	"errors"
	"testing"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

func transactionTopics() []topic {
	return []topic{
		{"reading creates no database", testMissing},
		{"a sound store has no findings", testCheck},
		{"a transaction sees its own writes", testOwnWrites},
		{"an error rolls back", testRollback},
		{"a panic rolls back", testPanic},
		{"an ended context rolls back", testEnded},
		{"an ended context fails every call", testEndedBefore},
		{"a view passes on errors and panics", testViewErrors},
		{"data survives reopening", testReopen},
		{"a closed store refuses calls", testClosed},
	}
}

// Rules: CMD-5.7
func testMissing(t *testing.T, f Factory) {
	s := newSite(t, f)
	finder, ok := s.place.(Finder)
	absent := func(after string) {
		t.Helper()
		if ok && finder.Exists(t) {
			t.Errorf("%s: a database was created", after)
		}
	}

	absent("Open")
	s.view(func(r storage.Reader) {
		same(t, "item", found(r.Item(1)), nil)
		same(t, "queues", one(r.Queues()), nil)
		same(t, "count", one(r.Count("q")), 0)
		same(t, "newest", one(r.Newest("q"))+one(r.NextAfter("q", 0)), 0)
		same(t, "scan", all(r, storage.Scan{Queue: "q"}), nil)
		same(t, "older", one(r.Older("q", noon, 1)), nil)
		same(t, "subscription", found(r.Subscription("s")), nil)
		same(t, "subscriptions", append(one(r.Subscriptions()), one(r.SubscriptionsOn("q"))...), nil)
		same(t, "bound", found(r.Bound("s", "w")), nil)
		same(t, "bound by", one(r.BoundBy("w")), nil)
		same(t, "bindings", one(r.Bindings("s")), nil)
		same(t, "ack", found(r.Ack("s", 1)), nil)
		same(t, "acks", one(r.Acks([]int64{1})), nil)
		same(t, "claimed", one(r.Claimed("s", 0, 0)), nil)
		same(t, "shown", one(r.CountShown("s", "w")), 0)
		same(t, "lease", found(r.Lease("s", 1)), nil)
		same(t, "leases", append(one(r.Leases("s", storage.LeaseQuery{})), one(r.LeasesOn([]int64{1}))...), nil)
		same(t, "number of leases", one(r.CountLeases("s", storage.LeaseQuery{})), 0)
		same(t, "dedupe", found(r.Dedupe("q", "d")), nil)
	})
	absent("View")

	same(t, "findings", s.check(s.store), nil)
	absent("Check")
	s.another()
	absent("another Open")

	s.update(func(w storage.Writer) { fill(w, "q", 1) })
	if ok && !finder.Exists(t) {
		t.Error("Update: no database was created")
	}
}

func (s *site) check(store storage.Store) []string {
	s.t.Helper()
	findings, err := store.Check(s.t.Context())
	if err != nil {
		s.t.Fatalf("Check: %v", err)
	}
	return findings
}

// Rules: STO-5.10
func testCheck(t *testing.T, f Factory) {
	s := newSite(t, f)
	s.update(func(w storage.Writer) { furnish(w) })
	same(t, "findings", s.check(s.store), nil)
	same(t, "findings of another store", s.check(s.another()), nil)
	s.update(func(w storage.Writer) { done(w.Remove("q", []int64{1, 3})) })
	s.reopen()
	same(t, "findings after a removal", s.check(s.store), nil)
	_, err := s.store.Check(over(t, cause("enough")))
	checkEnded(t, err, cause("enough"))
}

// furnish stores something of every kind in queue q.
func furnish(w storage.Writer) {
	fill(w, "q", 4)
	join(w, "s", "q", "v", "w")
	done(w.PutAck(ack("s", 1, "w")))
	done(w.PutLease(lease("s", 2, "w")))
	addFailure(w, firstFailure("s", 2))
	done(w.MarkShown("s", "v", []int64{3, 4}))
	done(w.PutDedupe(inbox.Dedupe{Queue: "q", ID: "d", Item: 1, At: noon}))
	one(w.NextPull("w", noon))
}

type namedChange struct {
	name  string
	apply func(storage.Writer)
}

// changes returns one change of every kind after furnish.
func changes() []namedChange {
	return []namedChange{
		{"Insert", func(w storage.Writer) { insert(w, letter("new", "1", noon)) }},
		{"Remove", func(w storage.Writer) { done(w.Remove("q", []int64{1, 2, 3})) }},
		{"a new subscription", func(w storage.Writer) { join(w, "t", "q", "w") }},
		{"PutProgress", func(w storage.Writer) {
			sub := view("s", "q")
			sub.Scan, sub.LastError = 99, "changed"
			done(w.PutProgress(sub))
		}},
		{"PutBinding", func(w storage.Writer) {
			done(w.PutBinding(inbox.Binding{Subscription: "s", Subscriber: "w", Position: 99}))
		}},
		{"RemoveBinding", func(w storage.Writer) { done(w.RemoveBinding("s", "v")) }},
		{"PutAck", func(w storage.Writer) { done(w.PutAck(ack("s", 4, "w"))) }},
		{"MarkShown", func(w storage.Writer) { done(w.MarkShown("s", "w", []int64{4})) }},
		{"PutLease", func(w storage.Writer) { done(w.PutLease(lease("s", 3, "v"))) }},
		{"Park", func(w storage.Writer) { one(w.Park("s", storage.LeaseQuery{})) }},
		{"RemoveLeases", func(w storage.Writer) { done(w.RemoveLeases("s", storage.LeaseQuery{})) }},
		{"AddFailure", func(w storage.Writer) { addFailure(w, firstFailure("s", 2)) }},
		{"EndRound", func(w storage.Writer) { done(w.EndRound("s", []int64{2})) }},
		{"SetPaused", func(w storage.Writer) { done(w.SetPaused("s", true)) }},
		{"ResetClaims", func(w storage.Writer) { done(w.ResetClaims("s")) }},
		{"PutDedupe", func(w storage.Writer) { done(w.PutDedupe(inbox.Dedupe{Queue: "q", ID: "e", Item: 2, At: noon})) }},
		{"ForgetDedupes", func(w storage.Writer) { done(w.ForgetDedupes(noon+1, 9)) }},
	}
}

// testOwnWrites checks that each change looks the same in its Update as after the
// commit.
func testOwnWrites(t *testing.T, f Factory) {
	for _, change := range changes() {
		t.Run(change.name, func(t *testing.T) { // it closes its stores, of which few fit into 32 bits
			s := newSite(t, f)
			var before, inside string
			s.update(func(w storage.Writer) { furnish(w); before = dump(w, "new", "q") })
			s.update(func(w storage.Writer) { change.apply(w); inside = dump(w, "new", "q") })
			if before == inside {
				t.Errorf("%s does not show inside Update", change.name)
			}
			s.view(func(r storage.Reader) { same(t, "after the commit", dump(r, "new", "q"), inside) })
		})
	}
}

// unchanged checks that undo leaves no trace of each change, and that the store still
// works.
func unchanged(t *testing.T, f Factory, undo func(*site, func(storage.Writer))) {
	t.Helper()
	s := newSite(t, f)
	second := s.another()
	var before string
	s.update(func(w storage.Writer) { furnish(w); before = dump(w, "new", "q") })

	for _, change := range changes() {
		undo(s, func(w storage.Writer) {
			if err := trying(w, change.apply); err != nil {
				t.Error(err)
			}
			one(w.NextPull("w", noon))
		})
		s.view(func(r storage.Reader) { same(t, "after the rollback", dump(r, "new", "q"), before) })
		s.viewOn(second, func(r storage.Reader) { same(t, "for another store", dump(r, "new", "q"), before) })
	}

	s.updateOn(second, func(w storage.Writer) {
		same(t, "inside the next Update", dump(w, "new", "q"), before)
		same(t, "next pull", one(w.NextPull("w", noon)), 2)
		same(t, "next item", one(w.Insert(letter("q", "1", noon))), 5)
	})
}

// Rules: STO-1.2
func testRollback(t *testing.T, f Factory) {
	unclassed := errors.New("my own failure")
	classed := &domain.Error{Code: domain.Expression, Text: "my own failure"}
	for _, want := range []error{unclassed, classed} {
		unchanged(t, f, func(s *site, change func(storage.Writer)) {
			calls := 0
			err := s.store.Update(t.Context(), func(w storage.Writer) error { calls++; change(w); return want })
			checkPassed(t, err, want)
			same(t, "calls of fn", calls, 1)
		})
	}
}

// checkPassed checks that a store returns the error of fn with its code.
func checkPassed(t *testing.T, err, want error) {
	t.Helper()
	if !errors.Is(err, want) {
		t.Errorf("error %v, want %v", err, want)
	}
	same(t, "code", domain.CodeOf(err), domain.CodeOf(want))
}

func testPanic(t *testing.T, f Factory) {
	unchanged(t, f, func(s *site, change func(storage.Writer)) {
		calls := 0
		defer func() {
			same(t, "panic", recover(), any(cause("my own panic")))
			same(t, "calls of fn", calls, 1)
		}()
		err := s.store.Update(t.Context(), func(w storage.Writer) error {
			calls++
			change(w)
			panic(cause("my own panic"))
		})
		t.Errorf("Update returned %v after a panic", err)
	})
}

func testEnded(t *testing.T, f Factory) {
	unchanged(t, f, func(s *site, change func(storage.Writer)) {
		ctx, cancel := contextFor(t)
		calls := 0
		err := s.store.Update(ctx, func(w storage.Writer) error {
			calls++
			change(w)
			cancel(cause("changed my mind"))
			return nil
		})
		checkEnded(t, err, cause("changed my mind"))
		same(t, "calls of fn", calls, 1)
	})
}

func testEndedBefore(t *testing.T, f Factory) {
	s := newSite(t, f)
	s.update(func(w storage.Writer) { fill(w, "q", 1) })
	err := s.store.Update(over(t, cause("too late")), func(storage.Writer) error {
		t.Error("fn ran in an ended context")
		return nil
	})
	checkEnded(t, err, cause("too late"))
	err = s.store.View(over(t, cause("too late")), func(storage.Reader) error {
		t.Error("fn ran in an ended context")
		return nil
	})
	checkEnded(t, err, cause("too late"))
	s.update(func(w storage.Writer) { same(t, "count", one(w.Count("q")), 1) })
}

func testViewErrors(t *testing.T, f Factory) {
	s := newSite(t, f)
	fail := func() {
		for _, want := range []error{errors.New("my own failure"), &domain.Error{Code: domain.Output, Text: "my own failure"}} {
			checkPassed(t, s.store.View(t.Context(), func(storage.Reader) error { return want }), want)
		}
		func() {
			defer func() { same(t, "panic", recover(), any(cause("my own panic"))) }()
			err := s.store.View(t.Context(), func(storage.Reader) error { panic(cause("my own panic")) })
			t.Errorf("View returned %v after a panic", err)
		}()
	}
	fail() // on no database
	s.update(func(w storage.Writer) { fill(w, "q", 1) })
	for range 20 { // more often than a pool may have connections
		fail()
	}
	s.view(func(r storage.Reader) { same(t, "count", one(r.Count("q")), 1) })
}

func testClosed(t *testing.T, f Factory) {
	s := newSite(t, f)
	s.update(func(storage.Writer) {})
	closed := s.place.Open(t)
	s.close(closed)
	fn := func() error { t.Error("a closed store is at work"); return nil }
	for call, err := range map[string]error{
		"View":   closed.View(t.Context(), func(storage.Reader) error { return fn() }),
		"Update": closed.Update(t.Context(), func(storage.Writer) error { return fn() }),
	} {
		if !errors.Is(err, storage.ErrClosed) {
			t.Errorf("%s: %v", call, err)
		}
	}
}

func testReopen(t *testing.T, f Factory) {
	s := newSite(t, f)
	var before string
	s.update(func(w storage.Writer) { furnish(w); before = dump(w, "q") })
	s.reopen()
	s.view(func(r storage.Reader) { same(t, "after reopening", dump(r, "q"), before) })
	s.reopen()
	s.update(func(w storage.Writer) { same(t, "inside Update", dump(w, "q"), before) })
}
