package app_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
)

// Pages of items follow each other without gaps, the newest first, and end when time is over.
// Rules: WEB-6.2
func TestBrowsePagesHaveNoGapsAndEndInTime(t *testing.T) {
	h := newHouse(t)
	for i := range 10 {
		h.publish([]string{"q", "other"}[i%2], fmt.Sprintf(`{"n":%d}`, i))
	}
	turn := func(b app.Browse) (ids string, seen int) {
		t.Helper()
		for pages := 0; pages == 0 || b.Before != 0; pages++ {
			page, err := h.Browse(t.Context(), b)
			h.must(err)
			for _, item := range page.Items {
				ids += fmt.Sprint(item.ID, " ")
			}
			ids += "| "
			seen, b.Before = seen+page.Seen, page.Older
		}
		return ids, seen
	}
	for want, b := range map[string]app.Browse{
		"9 7 | 5 3 | 1 | ": {Queue: "q", Limit: 2}, "9 7 5 3 1 | ": {Queue: "q", Limit: 9}, "5 | ": {Queue: "q", Limit: 9, Find: `"n":4`},
		"| ": {Queue: "none", Limit: 9},
	} {
		if got, _ := turn(b); got != want {
			t.Errorf("%+v: %s", b, got)
		}
	}
	h.clock.pace.Store(int64(20 * time.Millisecond))
	if got, seen := turn(app.Browse{Queue: "q", Limit: 9}); got == "9 7 5 3 1 | " || seen != 5 {
		t.Errorf("%s with %d items seen", got, seen)
	}
}

// A story says what happened to an item, and who is past it.
// Rules: WEB-1.1
func TestStoryTellsWhatHappenedToAnItem(t *testing.T) {
	h := newHouse(t)
	h.subscribe("all", "reader", rules(""))
	id := h.publish("q", `1`)
	h.subscribe("late", "other", rules(""))
	h.pull("all", "reader")
	h.ack(id, "reader")
	story, err := h.Story(t.Context(), id)
	h.must(err)
	if got := fmt.Sprint(story.Readers, len(story.Acks), story.Leases); got != "[{all reader true} {late other false}] 1 []" {
		t.Error(got)
	}
	_, err = h.Story(t.Context(), 99)
	h.code(err, domain.NotFound)
}
