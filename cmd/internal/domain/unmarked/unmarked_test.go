package unmarked

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
)

// batchOf returns a batch that delivers the items after position, through last, and reports dropped items.
func batchOf(name string, position, last, dropped int64) inbox.Batch {
	batch := inbox.Batch{
		Subscription: inbox.Subscription{Name: name, Rules: inbox.DefaultRules("q")},
		Binding:      inbox.Binding{Position: last},
		Status:       inbox.Status{Delivered: last - position, Counts: inbox.Counts{Dropped: dropped}},
	}
	for id := position + 1; id <= last; id++ {
		batch.Items = append(batch.Items, id)
		batch.Texts = append(batch.Texts, fmt.Sprint(id))
	}
	batch.Printed = !batch.Status.Silent()
	return batch
}

func planOf(batches ...inbox.Batch) inbox.Plan { return inbox.Plan{Batches: batches} }

// Rules: WAIT-3.4
func TestOnlyWhatIsNewIsPrinted(t *testing.T) {
	printed := batchOf("s", 0, 2, 5)
	for name, c := range map[string]struct{ next, want inbox.Batch }{
		"the same batch":       {next: printed},
		"a part of it":         {next: batchOf("s", 0, 1, 0)},
		"a new item":           {next: batchOf("s", 0, 3, 5), want: batchOf("s", 2, 3, 0)},
		"a higher count":       {next: batchOf("s", 0, 2, 6), want: batchOf("s", 2, 2, 1)},
		"another subscription": {next: batchOf("t", 0, 2, 5), want: batchOf("t", 0, 2, 5)},
	} {
		output := Output{}
		output.Add(planOf(printed))

		got, want := output.OmitFrom(planOf(c.next)).Output(), planOf(c.want).Output()
		if string(got) != string(want) {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

func TestItemsThatAnotherReaderHasTakenAreForgotten(t *testing.T) {
	for _, committed := range []inbox.Plan{planOf(), planOf(batchOf("s", 2, 3, 0))} {
		output := Output{}
		output.Add(planOf(batchOf("s", 0, 2, 0)))

		output.Settle(committed)
		if len(output) > 0 {
			t.Errorf("after %q, it still has %v", committed.Output(), output)
		}
	}
}

// Rules: WAIT-3.4
func TestReaderGetsEachItemAndCountOnceWhicheverPullsRollBack(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	output := Output{}
	var position, unreported, dropped, reported int64
	var received []int64

	for range 1000 {
		newlyDropped := random.Int64N(2)
		unreported += newlyDropped
		dropped += newlyDropped
		last := position + 1 + random.Int64N(5)
		plan := planOf(batchOf("s", position, last, unreported))

		rest := output.OmitFrom(plan)
		received = append(received, rest.Batches[0].Items...)
		reported += rest.Batches[0].Status.Counts.Dropped

		if rollsBack := random.IntN(2) == 0; rollsBack {
			output.Add(rest)
		} else {
			output.Settle(plan)
			position, unreported = last, 0
		}
	}

	want := batchOf("s", 0, max(position, slices.Max(received)), 0).Items
	if !slices.Equal(received, want) || reported != dropped {
		t.Errorf("the reader got %d of %d items, and heard of %d of %d dropped ones", len(received), len(want), reported, dropped)
	}
}
