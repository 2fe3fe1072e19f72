package app_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// batch publishes messages of q together, and says where they are stored.
func (h *house) batch(messages ...app.Message) string {
	h.Helper()
	var drafts []app.Draft
	for _, m := range messages {
		m.Queue = "q"
		draft, err := h.Prepare(context.Background(), m)
		h.must(err)
		drafts = append(drafts, draft)
	}
	done, err := h.PublishAll(context.Background(), "q", drafts)
	h.must(err)
	text := ""
	for _, p := range done {
		text += fmt.Sprintf("%d/%d", p.ID, p.Scheduled)
		if p.Duplicate {
			text += "="
		}
		text += " "
	}
	return text
}

// A poll repeats what earlier polls have seen, for days.
// Rules: PUB-4.1, PUB-4.2
func TestRepeatedPollsStoreAnEventOnce(t *testing.T) {
	h := newHouse(t)
	run := func(payload string) app.Message {
		return app.Message{Payload: []byte(payload), DedupeSelector: "[.id, .attempt]"}
	}
	first, again := run(`{"id":1,"attempt":1}`), run(`{"id":1,"attempt":2}`)
	for day, want := range []string{"1/0 2/0 1/0= ", "1/0= 2/0= 1/0= ", "1/0= 2/0= 1/0= "} {
		h.at(int64(1000 + day*(inbox.DedupeTTL-1)))
		if got := h.batch(first, again, first); got != want {
			t.Errorf("day %d: %s, want %s", day, got, want)
		}
	}
	h.at(1000 + 4*inbox.DedupeTTL) // a day without polls
	if got := h.batch(first); got != "3/0 " {
		t.Errorf("in the end: %s", got)
	}
}

// A batch takes what a single publish takes.
// Rules: PUB-3.1, PUB-3.4, TIME-5.1
func TestBatchAcceptsWhatASinglePublishDoes(t *testing.T) {
	h := newHouse(t)
	named := app.Message{Payload: []byte("1"), Dedupe: "a"}
	later := app.Message{Payload: []byte("2"), Dedupe: "b", Release: inbox.When{In: 60}}
	plain := app.Message{Payload: []byte("3")}
	if got := h.batch(later, named, plain, named, later); got != "0/1 1/0 2/0 1/0= 0/1= " {
		t.Error(got)
	}
	h.at(1000 + inbox.DedupeTTL - 1)
	if got := h.batch(named); got != "1/0= " {
		t.Error(got)
	}
	h.at(1000 + inbox.DedupeTTL) // the duplicate did not renew it
	if got := h.batch(named); got != "4/0 " {
		t.Error(got)
	}
}

// Rules: PUB-4.4, PUB-4.5
func TestDedupeSelectorMustGiveOneID(t *testing.T) {
	h := newHouse(t)
	for _, expression := range []string{".missing", "empty", ".name, .name", `""`, "error", `"a\nb"`, ".["} {
		_, err := h.Prepare(context.Background(), app.Message{Queue: "q", Payload: []byte(`{"name":1}`), DedupeSelector: expression})
		h.code(err, domain.Expression)
	}
	_, err := h.Prepare(context.Background(), app.Message{Queue: "q", Payload: []byte("1"), Dedupe: "1", DedupeSelector: "."})
	h.code(err, domain.Invalid)
}
