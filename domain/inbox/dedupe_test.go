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
		record  Dedupe
		message Scheduled
		now     int64
	}
	waiting := facts{
		record:  Dedupe{Queue: "q", ID: "x", Scheduled: 3, At: published},
		message: Scheduled{Number: 3, Queue: "q", Dedupe: "x", At: due},
		now:     published + 2*DedupeTTL,
	}

	check := table.Of(t, waiting, func(f facts) bool { return f.record.HoldsFor(f.message, f.now) })
	check("it waits", true, nil)
	check("the record was extended", true, func(f *facts) { f.record = f.record.ExtendedFor(f.message) })
	check("it is due in just over a minute", true, func(f *facts) { f.now = due - 61 })
	check("it is due in a minute", false, func(f *facts) { f.now = due - 60 })
	check("it is overdue", false, func(f *facts) { f.now = due + 1 })
	check("the message has another number", false, func(f *facts) { f.message.Number = 4 })
	check("the message is in another queue", false, func(f *facts) { f.message.Queue = "r" })
	check("the message has another id", false, func(f *facts) { f.message.Dedupe = "y" })

	if extended := waiting.record.ExtendedFor(waiting.message); !extended.Holds(due-61) || extended.Holds(due-60) {
		t.Errorf("the record %+v does not end when its message stops waiting", extended)
	}
	if got := waiting.record.ExtendedFor(Scheduled{}); got != waiting.record {
		t.Errorf("without a message, the record became %+v", got)
	}
}
