package outage

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/internal/test/table"
)

var start = time.Unix(1_000_000_000, 0)

// play applies events such as "lost:a1" to a new receiver. The letter after the colon is a prompt's session. It carries
// out each recovery, and returns a word for each.
func play(events string) string { return playOn(NewReceiver(), events) }

func playOn(r *Receiver, events string) string {
	now := start
	var words []string
	for event := range strings.FieldsSeq(events) {
		kind, id, _ := strings.Cut(event, ":")
		e := outbox.Entry{ID: id, SessionID: strings.TrimRight(id, "0123456789"), Unknown: strings.HasSuffix(kind, "-again")}

		var recovery Recovery
		switch kind {
		case "ok":
			recovery = r.Sent(e, outbox.Delivered, now)
		case "lost", "lost-again":
			recovery = r.Sent(e, outbox.UnknownOutcome, now)
		case "down", "down-again":
			recovery = r.Sent(e, outbox.TransientOutcome, now)
		case "refused":
			recovery = r.Sent(e, outbox.Definitive, now)
		case "found", "unclear":
			recovery = r.Verified(e, kind == "found", now)
		case "ledger", "no-ledger":
			recovery = r.Queried(e, kind == "ledger", now)
		case "later":
			now = now.Add(crashWindow + 1)
		case "week":
			now = now.Add(MaxAge + time.Second)
		}

		suspects := slices.Sorted(maps.Keys(addAll(recovery.Suspects, recovery.InSession)))
		for _, id := range suspects {
			r.Restarted(id, recovery)
		}
		switch {
		case recovery.IsFirstContact:
			words = append(words, "first")
		case recovery.EndsOutage:
			words = append(words, "outage")
		default:
			words = append(words, suspects...)
		}
	}
	return strings.Join(words, " ")
}

// Rules: OUT-14.8, OUT-14.9
func TestOnlyAnOutageRestartsOtherPrompts(t *testing.T) {
	//nolint:dupword // events repeat
	for _, row := range []struct{ events, want string }{
		{"ok ok", "first"},
		{"found", "first"},
		{"ledger:a", ""},
		{"lost:a ok lost-again:a lost-again:a ok", "first"},
		{"ok lost:a lost-again:a lost-again:a ok lost-again:a lost-again:a ok", "first a"},
		{"ok unclear:a unclear:a unclear:a ok", "first a"},
		{"ok unclear:a1 ok unclear:a1 ok unclear:a1 ok:a2 unclear:a1 ok:a3", "first a1 a1"},
		{"ok refused:a refused:a refused:a ok", "first"},
		{"ok down:a down:a ok:a", "first"},
		{"ok down:a down:a down:a ok:a ok", "first outage"},
		{"ok down-again:a down-again:a down-again:a ok", "first outage"},
		{"ok lost:a lost:b lost:c ok unclear:a ok", "first outage a"},
		{"ok down:a1 ok down:a2 down:a2 down:a2 ok", "first a1 a2"},
		{"ok down:a1 ok:a1 down:a2 down:a2 down:a2 ok", "first outage"},
		{"ok down:a ok week down:a down:a down:a ok", "first a outage"},
		{"ok unclear:a ok week unclear:a ok", "first a a"},
		{"ok no-ledger:a no-ledger:a ledger:a no-ledger:a ledger:a", "first a"},
		{"ok no-ledger:a no-ledger:a no-ledger:a ledger:b", "first"},
		{"ok" + strings.Repeat(" no-ledger:a no-ledger:b", 3) + " ledger:a ledger:b", "first outage"},
	} {
		if got := play(row.events); got != row.want {
			t.Errorf("%s: got %q, want %q", row.events, got, row.want)
		}
	}
}

// Rules: OUT-14.9
func TestAPromptThatFailsBetweenDeliveriesGetsNoSecondChance(t *testing.T) {
	r := NewReceiver()
	for i, step := range []struct {
		failures  int
		isSuspect bool
	}{{1, true}, {1, true}, {1, false}, {1, false}, {2, true}} {
		for range step.failures {
			r.Verified(outbox.Entry{ID: "a"}, false, start)
		}
		if got := r.Sent(outbox.Entry{ID: "b"}, outbox.Delivered, start); got.Suspects["a"] != step.isSuspect {
			t.Errorf("delivery %d causes %+v", i+1, got)
		}
	}
}

// Rules: OUT-14.9
func TestNoMixOfTrafficRestartsAFailingPromptTwice(t *testing.T) {
	kinds := []string{"ok", "found", "lost:e found:e", "down:f ok:f", "lost-again:a", "unclear:b", "down:c", "no-ledger:d", "ledger:a"}
	for seed := range uint64(100) {
		dice := rand.New(rand.NewPCG(seed, 0))
		events := []string{"ok down:c ok"}
		for range 200 {
			events = append(events, kinds[dice.IntN(len(kinds))])
		}

		got := strings.Fields(play(strings.Join(events, " ")))
		slices.Sort(got)
		if !slices.Equal(got, []string{"a", "b", "c", "d", "first"}) {
			t.Errorf("seed %d: the recoveries are %v", seed, got)
		}
	}
}

// Rules: OUT-14.11
func TestAnOutageDoesNotRestartAPromptThatKeepsCausingThem(t *testing.T) {
	const outage = " later down:b down:c down:d ok:b ok:c ok:d "
	const crash = "lost-again:a" + outage
	for _, row := range []struct {
		name, events string
		isRestarted  bool
	}{
		{"three crashes", crash + crash + crash, false},
		{"two crashes", crash + crash, true},
		{"a crash cuts another send too", crash + crash + "lost:e " + crash, false},
		{"it does not reach the receiver once", crash + crash + "down-again:a" + outage + crash, true},
		{"no outage follows", crash + crash + "lost-again:a ok" + outage, true},
		{"it meets an outage that began earlier", crash + crash + "down:e later " + crash + crash, true},
		{"it meets one after three crashes", crash + crash + crash + "down:e later " + crash, false},
		{"it fails again in the same outage", crash + crash + "lost-again:a later " + crash + crash + crash, true},
	} {
		r := NewReceiver()
		playOn(r, "ok "+row.events)
		if got := r.CauseFor("a", Recovery{EndsOutage: true}).Covers("a"); got != row.isRestarted {
			t.Errorf("%s: restarted is %t", row.name, got)
		}
	}
}

// Rules: OUT-14.10
func TestOnlyAGivenUpPromptGrowsStale(t *testing.T) {
	now := start.Add(MaxAge + time.Second)
	old := outbox.Entry{Status: outbox.StatusError, AcceptedAt: start, LastAttemptAt: start}

	check := table.Of(t, old, func(e outbox.Entry) bool { return IsStale(e, now) })
	check("sent over a week ago", true, nil)
	check("sent exactly a week ago", false, func(e *outbox.Entry) { e.LastAttemptAt = now.Add(-MaxAge) })
	check("it still waits", false, func(e *outbox.Entry) { e.Status = outbox.StatusPending })
	check("restored, with no known send", false, func(e *outbox.Entry) { e.AcceptedAt, e.LastAttemptAt = now, time.Time{} })
}

// Rules: OUT-14.9
func TestOnlyAPossibleCrashShortensARound(t *testing.T) {
	type facts struct {
		outcome outbox.Outcome
		cause   Recovery
		limit   int
	}
	check := table.Of(t, facts{outcome: outbox.UnknownOutcome, limit: 40}, func(f facts) int {
		r := NewReceiver()
		r.Sent(outbox.Entry{ID: "a"}, f.outcome, start)
		return r.SkippedRepeats("a", f.cause, f.limit)
	})
	check("the send got no answer", 37, nil)
	check("the receiver was unavailable", 0, func(f *facts) { f.outcome = outbox.TransientOutcome })
	check("an outage has ended", 0, func(f *facts) { f.cause.EndsOutage = true })
	check("the limit is low", 0, func(f *facts) { f.limit = 2 })
}
