package app_test

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// keyed publishes a payload under a key, "" for none.
func (h *house) keyed(key, text string, expires int64) int64 {
	h.Helper()
	m := app.Message{Queue: "q", Payload: []byte(text), Expires: inbox.When{At: expires}}
	if key != "" {
		m.Key = &key
	}
	done, err := h.Publish(context.Background(), m)
	h.must(err)
	return done.ID
}

// Each pull sees what is unread then: a newer item of a key may have come, or be over.
// Rules: SEL-1.1, SEL-1.2, SEL-1.3, SEL-1.4
func TestLatestPerKeyDeliversTheNewestOfEachKey(t *testing.T) {
	h := newHouse(t)
	r := rules("select=latest_per_key limit=2")
	r.Filter = ".payload > 0"
	h.subscribe("s", "w", r)
	h.keyed("main", "1", 0)
	h.keyed("", "2", 0)
	h.keyed("fix", "3", 0)
	h.keyed("main", "4", 0)
	h.keyed("fix", "-5", 0) // no match: 3 is the newest that does
	h.keyed("old", "6", 0)
	h.keyed("old", "7", 1010) // is over when it is pulled: 6 is the newest one left
	h.at(1010)
	h.want(h.pull("s", "w"), s(2, 1, 0, 0, 0, 0, 0), "[q#2] 2", "[q#3] fix 3")
	h.keyed("main", "8", 0)
	h.want(h.pull("s", "w"), s(2, 0, 0, 0, 0, 1, 0), "[q#6] old 6", "[q#8] main 8")
	h.want(h.pull("s", "w"))
	h.keyed("main", "9", 0)
	h.want(h.pull("s", "w"), s(1, 0, 0, 0, 0, 0, 0), "[q#9] main 9")
}

// A match below thousands of newer items with its key, none of which matches, takes
// several pulls. Each of them continues where the last one ended.
// Rules: SEL-1.6
func TestLatestPerKeyScansALongQueueOverSeveralPulls(t *testing.T) {
	for _, then := range []string{"nothing", "newer match", "removed"} {
		t.Run(then, func(t *testing.T) {
			h := newHouse(t)
			h.limits["q"] = inbox.Retention{}
			r := rules("select=latest_per_key")
			r.Filter = ".payload > 0"
			h.subscribe("s", "w", r)
			h.keyed("k", "1", 0)
			h.keyed("other", "2", 0)
			var drafts []app.Draft
			for range 4500 {
				key := "k"
				d, err := h.Prepare(context.Background(), app.Message{Queue: "q", Key: &key, Payload: []byte("0")})
				h.must(err)
				drafts = append(drafts, d)
			}
			_, err := h.PublishAll(context.Background(), "q", drafts)
			h.must(err)
			h.clock.pace.Store(int64(time.Second) / 2) // the scan time is over after one step
			for range 3 {
				items, unfinished := h.pullDue(t.Context(), func() bool { return false })
				h.wantEqual(len(items), 0)
				h.wantEqual(unfinished, []string{"s"})
			}
			want := []string{"[q#1] k 1", "[q#2] other 2"}
			switch then {
			case "newer match":
				h.keyed("k", "3", 0)
				want = []string{"[q#2] other 2", "[q#4503] k 3"}
			case "removed":
				h.must(h.store.Update(context.Background(), func(tx storage.Writer) error { return tx.Remove("q", []int64{1}) }))
				want = want[1:]
			}
			pulls, got := 0, ""
			for ; pulls < 12 && strings.Count(got, "[") < len(want); pulls++ {
				got += h.pull("s", "w")
			}
			var items []string
			for line := range strings.Lines(got) {
				if line[0] == '[' {
					items = append(items, strings.TrimSpace(line))
				}
			}
			if !slices.Equal(items, want) {
				t.Errorf("%d pulls gave %q, want %q", pulls, items, want)
			}
		})
	}
}

// A subscriber who gets the newest item of a key misses none of the older ones.
// Rules: SEL-1.7
func TestReplacedItemsAreNoLoss(t *testing.T) {
	const tries = 50 // a publish has 20 ms for this, and a busy machine may take them away
	for try := 1; ; try++ {
		h := newHouse(t)
		h.limits["q"] = inbox.Retention{MaxAge: 10}
		h.subscribe("s", "w", rules("select=latest_per_key"))
		h.keyed("gone", "1", 0)
		h.keyed("gone", "2", 0)
		h.keyed("main", "3", 0)
		h.at(1005)
		h.keyed("main", "4", 0)
		h.at(1011)
		h.keyed("fix", "5", 0) // removes 1 to 3
		if got := h.pull("s", "w"); try == tries || status(got) == s(2, 0, 0, 0, 0, 1, 0) {
			h.want(got, s(2, 0, 0, 0, 0, 1, 0), "[q#4] main 4", "[q#5] fix 5")
			return
		}
	}
}

// An old item of a key is not evaluated once a newer one matches.
// Rules: SEL-1.5
func TestFilterErrorsOfReplacedItemsDoNotCount(t *testing.T) {
	h := newHouse(t)
	r := rules("select=latest_per_key")
	r.Filter = ".payload | tonumber"
	h.subscribe("s", "w", r)
	h.keyed("main", `"x"`, 0)
	h.keyed("main", "2", 0)
	h.keyed("main", `"y"`, 0)
	h.want(h.pull("s", "w"), s(1, 0, 0, 0, 1, 0, 0), "[q#2] main 2")
	h.want(h.pull("s", "w"))
}

// naive says what a pull without limits delivers, from all that was published. It reads
// SEL-1 a second time, and knows nothing of scans.
type naive struct {
	items  []inbox.Item
	filter string
}

func (n naive) matches(item inbox.Item) (matched, failed bool) {
	value, err := strconv.Atoi(string(item.Payload))
	switch n.filter {
	case ".payload % 2 == 0":
		return err == nil && value%2 == 0, err != nil
	case ".payload > 3": // a text is more than any number
		return err != nil || value > 3, false
	}
	return true, false
}

func (n naive) deliverable(after, now int64) (ids []int64) {
	newest := map[string]int64{}
	for _, item := range n.items {
		matched, _ := n.matches(item)
		if item.ID <= after || !matched || item.Expired(now) {
			continue
		}
		if item.Key != nil {
			if old, found := newest[*item.Key]; found {
				ids = slices.DeleteFunc(ids, func(id int64) bool { return id == old })
			}
			newest[*item.Key] = item.ID
		}
		ids = append(ids, item.ID)
	}
	return ids
}

// Random programs against the naive reading.
// Rules: SEL-1.1, SEL-1.2, SEL-1.3, SEL-1.4
func TestLatestPerKeyMatchesANaiveModel(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		h := newHouse(t)
		model, now := naive{}, int64(1000)
		limit := rapid.Int64Range(0, 3).Draw(r, "limit")
		setRules := func() {
			model.filter = rapid.SampledFrom([]string{"", ".payload % 2 == 0", ".payload > 3"}).Draw(r, "filter")
			set := rules("select=latest_per_key limit=" + strconv.FormatInt(limit, 10))
			set.Consume = rapid.SampledFrom([]inbox.Consume{inbox.OnRead, inbox.OnAck}).Draw(r, "consume")
			set.Filter = model.filter
			h.subscribe("s", "w", set)
		}
		setRules()
		r.Repeat(map[string]func(*rapid.T){
			"publish": func(r *rapid.T) {
				key := rapid.SampledFrom([]string{"", "a", "b", "c"}).Draw(r, "key")
				text := rapid.SampledFrom([]string{"1", "2", "3", "4", "5", `"x"`}).Draw(r, "payload")
				item := inbox.Item{Payload: []byte(text)}
				if key != "" {
					item.Key = &key
				}
				if rapid.IntRange(0, 4).Draw(r, "expires") == 0 {
					item.ExpiresAt = now + 5
				}
				item.ID = h.keyed(key, text, item.ExpiresAt)
				model.items = append(model.items, item)
			},
			"rules": func(r *rapid.T) {
				if rapid.IntRange(0, 3).Draw(r, "change") == 0 {
					setRules()
				}
			},
			"clock": func(*rapid.T) { now += 3; h.at(now) },
			"pull": func(r *rapid.T) {
				before := h.line("s", "w").Cursor
				want := model.deliverable(before, now)
				out := h.pullAs(app.Pull{Subscription: "s", Subscriber: "w", MaxBytes: rapid.SampledFrom([]int{400, 1000}).Draw(r, "budget")})
				got := tagged(out)
				most := len(want)
				if limit > 0 {
					most = min(most, int(limit))
				}
				if n := len(got); n > most || !slices.Equal(got, want[:n]) || n == 0 && most > 0 {
					r.Fatalf("after %d: delivered %v of %v\n%s", before, got, want, out)
				}
				cursor := h.line("s", "w").Cursor
				if len(got) < len(want) && (cursor >= want[len(got)] || !strings.Contains(out, "more=1")) {
					r.Fatalf("%v of %v were delivered, and the cursor is at %d:\n%s", got, want, cursor, out)
				}
				if n := len(model.items); len(got) == len(want) && n > 0 && len(h.ids("q")) > 0 && cursor < h.ids("q")[len(h.ids("q"))-1] {
					r.Fatalf("all was delivered, and the cursor is at %d", cursor)
				}
			},
		})
	})
}

// tagged are the items of an output, by their tags.
func tagged(out string) (ids []int64) {
	for line := range strings.Lines(out) {
		var id int64
		if _, err := fmt.Sscanf(line, "[q#%d]", &id); err == nil {
			ids = append(ids, id)
		}
	}
	return ids
}
