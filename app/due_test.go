package app_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
)

// newHouseWithDue returns a house at the time 1100. Its queue q has the items 1 and 2, the due messages 3, 4 and 5, and
// the message 6, which is due at 1600. Odd numbers have the key "odd".
func newHouseWithDue(t *testing.T) *house {
	h := newHouse(t)
	delays := map[int]int64{3: 10, 4: 20, 5: 30, 6: 600}
	for _, n := range []int{1, 2, 6, 5, 3, 4} {
		key := []string{"even", "odd"}[n%2]
		_, err := h.Publish(t.Context(), app.Message{Queue: "q", Key: &key, Payload: fmt.Append(nil, n), Release: inbox.When{In: delays[n]}})
		h.must(err)
	}
	h.at(1100)
	return h
}

// spellItems returns the payloads of some items. Those without an id are in parentheses.
func spellItems(items []app.ItemView) string {
	var words []string
	for _, item := range items {
		if item.ID == 0 {
			words = append(words, "("+string(item.Payload)+")")
		} else {
			words = append(words, string(item.Payload))
		}
	}
	return strings.Join(words, " ")
}

// Rules: VIEW-16.1
func TestDueMessagesCountAsItems(t *testing.T) {
	h := newHouseWithDue(t)
	h.at(1000)
	for queue, delay := range map[string]int64{"due": 5, "later": 900} {
		_, err := h.Publish(t.Context(), app.Message{Queue: queue, Payload: []byte("1"), Release: inbox.When{In: delay}})
		h.must(err)
	}
	h.at(1100)

	overview, err := h.Overview(t.Context())
	h.must(err)
	statuses := []app.QueueStatus{{Queue: "due", Items: 1}, {Queue: "later", Scheduled: 1, NextAt: 1900}, {Queue: "q", Items: 5, Scheduled: 1, NextAt: 1600}}
	if diff := cmp.Diff(statuses, overview.Queues); diff != "" {
		t.Error(diff)
	}

	queues, err := h.QueuesWithDue(t.Context())
	h.must(err)
	directory, err := h.Directory(t.Context())
	h.must(err)
	counts := []inbox.QueueCount{{Queue: "due", Count: 1}, {Queue: "q", Count: 5}}
	if diff := cmp.Diff(counts, queues) + cmp.Diff(counts, directory.Queues); diff != "" {
		t.Error(diff)
	}
	if left := h.waiting(); len(left) != 6 {
		t.Errorf("the reports have left only the messages %v without ids", left)
	}
}

// Rules: VIEW-16.1, TIME-3.1
func TestAMessageFromAWrongClockIsNotTheNextScheduledOne(t *testing.T) {
	h := newHouse(t)
	_, err := h.Publish(t.Context(), app.Message{Queue: "q", Payload: []byte("1"), Release: inbox.When{At: 9000}})
	h.must(err)
	h.at(5000)
	h.delay("2", 10)
	h.at(1000)

	overview, err := h.Overview(t.Context())
	h.must(err)
	if diff := cmp.Diff([]app.QueueStatus{{Queue: "q", Items: 1, Scheduled: 1, NextAt: 9000}}, overview.Queues); diff != "" {
		t.Error(diff)
	}
}

// Rules: VIEW-16.2
func TestAListEndsWithTheDueMessages(t *testing.T) {
	h := newHouseWithDue(t)
	h.subscribe("s", "w", rules("share=one consume=on_ack"))
	check := func(name string, request app.List, want string) {
		t.Helper()
		request.Queue = "q"
		var items []app.ItemView
		h.must(h.ListWithDue(t.Context(), request, func(item app.ItemView) error {
			items = append(items, item)
			return nil
		}))
		if got := spellItems(items); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}

	check("all", app.List{Limit: -1}, "1 2 (3) (4) (5)")
	check("none", app.List{}, "")
	check("the limit leaves room for an item", app.List{Limit: 4}, "2 (3) (4) (5)")
	check("the due messages fill the limit", app.List{Limit: 3}, "(3) (4) (5)")
	check("they exceed it", app.List{Limit: 2}, "(4) (5)")
	check("by key", app.List{Key: new("even"), Limit: 9}, "2 (4)")
	check("the newest with a key", app.List{Key: new("odd"), Limit: 1}, "(5)")
	check("by text", app.List{Text: "3", Limit: 1}, "(3)")
	check("since a time", app.List{Since: 1020, Limit: -1}, "(4) (5)")
	check("unacked", app.List{Unacked: true, Limit: 4}, "2 (3) (4) (5)")
	check("dead letters", app.List{Parked: true, Subscription: "s", Limit: 9}, "")

	if ids := h.ids("q"); len(ids) != 2 {
		t.Errorf("List has the items %v, want only those with ids", ids)
	}
}

// Rules: VIEW-16.2
func TestAMessageThatGetsItsIDDuringAListIsListedOnce(t *testing.T) {
	h := newHouseWithDue(t)
	var items []app.ItemView
	h.must(h.ListWithDue(t.Context(), app.List{Queue: "q", Limit: -1}, func(item app.ItemView) error {
		h.publish("q", "7")
		items = append(items, item)
		return nil
	}))
	h.want(spellItems(items)+"\n", "1 2 (3) (4) (5)")
}

// Rules: VIEW-16.2
func TestTheFirstPageOfAQueueBeginsWithTheDueMessages(t *testing.T) {
	h := newHouseWithDue(t)
	check := func(request app.Browse, want string) {
		t.Helper()
		request.Queue, request.WithDue = "q", true
		page, err := h.Browse(t.Context(), request)
		h.must(err)
		if got := fmt.Sprintf("%s; older=%d omits=%t", spellItems(page.Items), page.Older, page.OmitsDue); got != want {
			t.Errorf("%+v: got %q, want %q", request, got, want)
		}
	}

	check(app.Browse{Limit: 9}, "(5) (4) (3) 2 1; older=0 omits=false")
	check(app.Browse{Limit: 3}, "(5) (4) (3); older=3 omits=false")
	check(app.Browse{Limit: 2}, "(5) (4); older=3 omits=true")
	check(app.Browse{Limit: 2, Before: 3}, "2 1; older=0 omits=false")
	check(app.Browse{Limit: 9, Find: "EVEN"}, "(4) 2; older=0 omits=false")
}

// Rules: VIEW-16.2
func TestEachDueMessageHasItsOwnState(t *testing.T) {
	h := newHouse(t)
	wanted := rules("share=one consume=on_ack")
	wanted.Filter = ".payload == 1"
	h.subscribe("s", "w", wanted)

	items := []inbox.Item{{Queue: "q", Payload: []byte("1")}, {Queue: "q", Payload: []byte("2")}, {Queue: "q", Payload: []byte("1"), ExpiresAt: 999}}
	all, err := h.DeliveriesInOrder(t.Context(), items, jobs.TracksWork)
	h.must(err)
	for i, want := range []jobs.State{jobs.Waiting, jobs.Rejected, jobs.Expired} {
		if got := all[i][0].State; got != want {
			t.Errorf("message %d is %s, want %s", i, got, want)
		}
	}
}
