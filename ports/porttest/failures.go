package porttest

import (
	"slices"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

func failureTopics() []topic {
	return []topic{
		{"failures come back as they were stored, in order", testFailures},
		{"the history of a job is numbered and bounded", testHistory},
		{"ending a round affects only the given jobs", testEndRound},
		{"failures go only with their item or their subscription", testFailuresAreRemoved},
		{"the largest values of a failure are kept", testLargestFailure},
	}
}

// firstFailure returns the first failure of a job as it must come back, with a different value in each field.
func firstFailure(subscription string, item int64) inbox.Failure {
	return inbox.Failure{
		Subscription: subscription, Item: item, Number: 1, Round: 1,
		Attempt: 3, At: noon + item, Kind: inbox.FailedWithError, Owner: "w", Error: "line one\n\"two\" — ü",
	}
}

// addFailure stores f as a new failure, so that the store must choose its number and its round.
func addFailure(w storage.Writer, f inbox.Failure) {
	f.Number, f.Round = 0, 0
	done(w.AddFailure(f))
}

// addFirstFailures gives the items 1 and 2 of the queue q a failure in the subscriptions S and s, and returns those in order.
func addFirstFailures(w storage.Writer) []inbox.Failure {
	fill(w, "q", 3)
	join(w, "s", "q", "w")
	join(w, "S", "q", "w")
	failures := []inbox.Failure{firstFailure("S", 1), firstFailure("s", 1), firstFailure("S", 2), firstFailure("s", 2)}
	for _, f := range slices.Backward(failures) {
		done(w.PutLease(lease(f.Subscription, f.Item, "w")))
		addFailure(w, f)
	}
	return failures
}

// Rules: ACK-4.1
func testFailures(t *testing.T, f Factory) {
	s := newSite(t, f)
	s.view(func(r storage.Reader) { same(t, "without a database", one(r.Failures([]int64{1})), nil) })
	s.update(func(w storage.Writer) {
		done(w.EndRound("s", []int64{1}))
		same(t, "before the first one", one(w.Failures([]int64{1})), nil)
	})

	var want []inbox.Failure
	check := func(r storage.Reader) {
		same(t, "Failures", one(r.Failures([]int64{2, 9, 1, 2})), want)
		same(t, "Failures of one item", one(r.Failures([]int64{2})), want[2:])
		same(t, "Failures of an item that has none", one(r.Failures([]int64{3})), nil)
		same(t, "Failures of no items", one(r.Failures(nil)), nil)
	}
	s.updateAndCheck(func(w storage.Writer) { want = addFirstFailures(w) }, check)
	s.reopen()
	s.view(check)
	same(t, "findings", one(s.store.Check(t.Context())), nil)
}

// Rules: ACK-4.3, ACK-4.4
func testHistory(t *testing.T, f Factory) {
	// Each letter adds an error, a postponement or a lost lease. A slash ends the round.
	const events = "ppeeeeeelpp/p//peeeeeee/e/e/e/e/e/e"
	kinds := map[rune]inbox.FailureKind{'e': inbox.FailedWithError, 'p': inbox.Postponed, 'l': inbox.LeaseLost}

	s := newSite(t, f)
	var neighbors, history []inbox.Failure
	s.update(func(w storage.Writer) {
		neighbors = addFirstFailures(w)
		addFailure(w, firstFailure("S", 3))
		neighbors = append(neighbors, firstFailure("S", 3))
	})

	for i, event := range events {
		s.updateAndCheck(func(w storage.Writer) {
			if event == '/' {
				done(w.EndRound("s", []int64{3}))
				for j := range history {
					history[j].RoundEnded = true
				}
				return
			}
			next := inbox.Failure{
				Subscription: "s", Item: 3, Attempt: int64(i), At: noon + int64(i), Kind: kinds[event],
				Owner: subscribers()[i%len(subscribers())], Error: events[:i],
			}
			done(w.AddFailure(next))
			history = inbox.AppendFailure(history, next)
		}, func(r storage.Reader) {
			same(t, "Failures after "+events[:i+1], one(r.Failures([]int64{1, 2, 3})), slices.Concat(neighbors, history))
		})
		if t.Failed() {
			return
		}
	}
}

// Rules: ACK-4.4
func testEndRound(t *testing.T, f Factory) {
	var want []inbox.Failure
	newSite(t, f).updateAndCheck(func(w storage.Writer) {
		want = addFirstFailures(w)
		done(w.EndRound("s", nil))
		done(w.EndRound("absent", []int64{1}))
		done(w.EndRound("s", []int64{2, 3, 9, 2}))
		want[3].RoundEnded = true
	}, func(r storage.Reader) {
		same(t, "Failures", one(r.Failures([]int64{1, 2, 3})), want)
	})
}

// Rules: ACK-4.2
func testFailuresAreRemoved(t *testing.T, f Factory) {
	s := newSite(t, f)
	var stored []inbox.Failure
	s.update(func(w storage.Writer) { stored = addFirstFailures(w) })
	check := func(what string, change func(storage.Writer), want ...inbox.Failure) {
		t.Helper()
		s.try(func(w storage.Writer) {
			change(w)
			same(t, "Failures after "+what, one(w.Failures([]int64{1, 2})), want)
		})
	}

	check("changes of the claims", func(w storage.Writer) {
		done(w.PutAck(ack("s", 1, "w")))
		done(w.RemoveAck("s", 1))
		one(w.Park("s", storage.LeaseQuery{}))
		done(w.RemoveLeases("S", storage.LeaseQuery{}))
		done(w.RemoveBinding("s", "w"))
		done(w.PutSubscription(view("s", "q")))
	}, stored...)
	check("Remove from another queue", func(w storage.Writer) { done(w.Remove("other", []int64{1})) }, stored...)
	check("Remove", func(w storage.Writer) { done(w.Remove("q", []int64{1, 3})) }, stored[2:]...)
	check("Remove of a finished job", func(w storage.Writer) {
		done(w.PutAck(ack("s", 2, "w"), ack("S", 2, "w")))
		done(w.Remove("q", []int64{2}))
	}, stored[:2]...)
	check("ResetClaims", func(w storage.Writer) { done(w.ResetClaims("s")) }, stored[0], stored[2])
	check("RemoveSubscription", func(w storage.Writer) {
		one(w.RemoveSubscription("S"))
		join(w, "S", "q", "w") // it must not inherit them
	}, stored[1], stored[3])
}

func testLargestFailure(t *testing.T, f Factory) {
	const maxErrorBytes = 1024 // as in inbox.Lease.Failure
	names := twins(inbox.MaxNameBytes)
	imported := inbox.Failure{
		Subscription: names[0], Item: 1, Number: large, Round: large + 1, RoundEnded: true,
		Attempt: large + 2, At: distant, Kind: inbox.LeaseLost, Owner: names[1], Error: strings.Repeat("e", maxErrorBytes),
	}
	next := imported
	next.Number, next.Round, next.RoundEnded = imported.Number+1, imported.Round+1, false

	newSite(t, f).updateAndCheck(func(w storage.Writer) {
		fill(w, "q", 1)
		join(w, names[0], "q")
		replaced := firstFailure(names[0], 1)
		replaced.Number = imported.Number
		done(w.AddFailure(replaced))
		done(w.AddFailure(imported))
		addFailure(w, next)
	}, func(r storage.Reader) {
		same(t, "Failures", one(r.Failures([]int64{1})), []inbox.Failure{imported, next})
	})
}

// addFailures adds several failures to one job, because few jobs would otherwise reach the bound of their history.
func (s *script) addFailures(w storage.Writer) {
	sub, item, ok := s.target(w)
	if !ok {
		return
	}
	for range 1 + s.small() {
		f := inbox.Failure{
			Subscription: sub, Item: item, Attempt: s.small(), At: s.time(), Owner: s.subscriber(), Error: s.lastError(),
			Kind: pick(s, []inbox.FailureKind{inbox.FailedWithError, inbox.Postponed, inbox.LeaseLost}),
		}
		s.note("AddFailure %s", failureLine(f))
		done(w.AddFailure(f))
	}
	s.note("Failures %d: %s", item, joined(one(w.Failures([]int64{item})), failureLine))
}

func (s *script) endRound(w storage.Writer) {
	subscription, items := s.subscription(), s.items(w)
	s.note("EndRound of %v in %q", items, subscription)
	done(w.EndRound(subscription, items))
}
