package inbox

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/test/table"
)

// PUB-3, STO-7: a day, to the second, and in both directions.
// Rules: PUB-3.1
func TestDedupeHoldsForExactlyADay(t *testing.T) {
	const day = 86400
	record := Dedupe{Queue: "q", ID: "x", Item: 1, At: 1_000_000}
	for after, want := range map[int64]bool{
		0: true, 1: true, day - 1: true, day: false, day + 1: false, -1: true, -day + 1: true, -day: false, -day - 1: false,
	} {
		if got := record.Holds(record.At + after); got != want {
			t.Errorf("after %d s: %t", after, got)
		}
	}
	if DedupeTTL != day {
		t.Errorf("TTL %d", DedupeTTL)
	}
}

// Rules: PUB-3.1
func TestDedupeIDsAreBounded(t *testing.T) {
	if err := CheckDedupe(strings.Repeat("x", domain.MaxLabelBytes)); err != nil {
		t.Error(err)
	}
	if CheckDedupe(strings.Repeat("x", domain.MaxLabelBytes+1)) == nil {
		t.Error("an id over the bound was taken")
	}
}

// Rules: RPC-7.3
func TestBatchDedupeIsValidAndDiffersByIDAndSize(t *testing.T) {
	longest := strings.Repeat("x", domain.MaxLabelBytes)
	seen := map[string]bool{"a": true}
	for _, id := range []string{"a", "b", "1a", longest} {
		for _, size := range []int{1, 11, 10_000} {
			recorded := BatchDedupe(id, size)
			if err := CheckDedupe(recorded); err != nil || seen[recorded] {
				t.Errorf("%d messages with the id %.9q get %q, which is invalid or in use: %v", size, id, recorded, err)
			}
			seen[recorded] = true
		}
	}
}

// Rules: TIME-5.2
func TestDedupeHoldsWhileItsMessageWaits(t *testing.T) {
	const published, due = 1_000_000, 1_000_000 + 7*DedupeTTL
	type facts struct {
		record         Dedupe
		message        Scheduled
		repeatHasDelay bool
		now            int64
	}
	holds := func(f facts) bool {
		got := f.record.HoldsFor(f.message, f.repeatHasDelay, f.now)
		if got != f.record.Holds(f.now) && !f.record.MayDependOnMessage(f.now) {
			t.Errorf("%+v: the answer depends on a message that would not be read", f)
		}
		return got
	}
	waiting := facts{
		record:  Dedupe{Queue: "q", ID: "x", Scheduled: 3, At: published},
		message: Scheduled{Number: 3, Queue: "q", Dedupe: "x", At: due},
		now:     published + 2*DedupeTTL,
	}
	extend := func(f *facts) { f.record = f.record.ExtendedFor(f.message) }

	check := table.Of(t, waiting, holds)
	check("it waits", true, nil)
	check("the record was extended", true, extend)
	check("it is due in a second", true, func(f *facts) { f.now = due - 1 })
	check("it is due in a second, and repeated with a delay", true, func(f *facts) { f.now, f.repeatHasDelay = due-1, true })
	check("it is due", false, func(f *facts) { f.now = due })
	check("it is due, but on its first day", true, func(f *facts) { f.now, f.record.At = due, due-10 })
	check("the message has another number", false, func(f *facts) { f.message.Number = 4 })
	check("the message has another number, on the first day", true, func(f *facts) { f.message.Number, f.now = 4, published })
	check("the message is in another queue", false, func(f *facts) { f.message.Queue = "r" })
	check("the message has another id", false, func(f *facts) { f.message.Dedupe = "y" })

	delayed := waiting
	delayed.message.Delayed, delayed.message.MadeAt, delayed.now = true, published, due-60
	check = table.Of(t, delayed, holds)
	check("a delay ends in a minute", false, nil)
	check("a delay ends in a minute, and the record was extended", false, extend)
	check("a delay ends in just over a minute", true, func(f *facts) { f.now-- })

	overtaken := delayed
	overtaken.message.MadeAt, overtaken.repeatHasDelay = OvertakenMadeAt, true
	check = table.Of(t, overtaken, holds)
	check("an overtaken message is repeated with a delay", false, nil)
	check("its record was extended", false, extend)
	check("it is due in just over a minute", true, func(f *facts) { f.now-- })
	check("it is on its first day", true, func(f *facts) { f.record.At = due - DedupeTTL + 1 })
	check("it is repeated without a delay", true, func(f *facts) { f.repeatHasDelay = false })

	for end, f := range map[int64]facts{due: waiting, due - 60: delayed} {
		if extended := f.record.ExtendedFor(f.message); !extended.Holds(end-1) || extended.Holds(end) {
			t.Errorf("the record %+v does not end at %d", extended, end)
		}
	}
	if got := waiting.record.ExtendedFor(Scheduled{}); got != waiting.record {
		t.Errorf("without a message, the record became %+v", got)
	}
}

// Rules: TIME-5.2
func TestDedupeNeedsNoMessageForMostOfItsDay(t *testing.T) {
	const lastMinute = DedupeTTL - 60
	if (Dedupe{Scheduled: 3}).MayDependOnMessage(lastMinute-1) || (Dedupe{Item: 3}).MayDependOnMessage(lastMinute) {
		t.Error("a message would be read in vain")
	}
}
