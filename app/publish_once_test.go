package app_test

import (
	"slices"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// publishOnce publishes two plain messages and last as one batch of q.
func (h *house) publishOnce(dedupe string, last app.Message) ([]app.Published, error) {
	h.Helper()
	var drafts []app.Draft
	for _, m := range []app.Message{{Queue: "q"}, {Queue: "q"}, last} {
		m.Payload = []byte("1")
		draft, err := h.Prepare(h.Context(), m)
		h.must(err)
		drafts = append(drafts, draft)
	}
	return h.PublishOnce(h.Context(), "q", dedupe, drafts)
}

// Rules: RPC-7.3
func TestRepeatedBatchStoresNothingAndReturnsItsIDs(t *testing.T) {
	h := newHouse(t)
	expect := func(dedupe string, first int64, isDuplicate bool) {
		t.Helper()
		var want []app.Published
		for i := range int64(3) {
			want = append(want, app.Published{ID: first + i, Duplicate: isDuplicate})
		}
		if got, err := h.publishOnce(dedupe, app.Message{Queue: "q"}); err != nil || !slices.Equal(got, want) {
			t.Errorf("the batch %s gave %+v, %v; want %+v", dedupe, got, err, want)
		}
	}

	h.at(1000)
	expect("a", 1, false)
	expect("a", 1, true)
	expect("b", 4, false)
	expect("a", 1, true)

	h.at(1000 + inbox.DedupeTTL)
	expect("a", 7, false)
}

// Only the first item's id is recorded, so the other ids of such a repeat would be made up.
// Rules: RPC-7.3
func TestBatchIsNoRepeatOfAnotherSizeOrOfASingleMessage(t *testing.T) {
	h := newHouse(t)
	h.batch(app.Message{Payload: []byte("1"), Dedupe: "item"})
	h.batch(app.Message{Payload: []byte("1"), Dedupe: "scheduled", Release: inbox.When{In: 600}})
	draft, err := h.Prepare(h.Context(), app.Message{Queue: "q", Payload: []byte("1")})
	h.must(err)
	_, err = h.PublishOnce(h.Context(), "q", "smaller", []app.Draft{draft, draft})
	h.must(err)

	next := int64(4)
	for _, dedupe := range []string{"item", "scheduled", "smaller"} {
		want := []app.Published{{ID: next}, {ID: next + 1}, {ID: next + 2}}
		if got, err := h.publishOnce(dedupe, app.Message{Queue: "q"}); err != nil || !slices.Equal(got, want) {
			t.Errorf("the batch %s gave %+v, %v; want %+v", dedupe, got, err, want)
		}
		next += 3
	}
}

// Rules: RPC-7.3
func TestBatchWithOneIDRefusesWhatCouldBreakItsSequence(t *testing.T) {
	h := newHouse(t)
	for name, test := range map[string]struct {
		dedupe string
		last   app.Message
	}{
		"an item with an id":       {"a", app.Message{Queue: "q", Dedupe: "own"}},
		"a delayed item":           {"a", app.Message{Queue: "q", Release: inbox.When{In: 5}}},
		"an item of another queue": {"a", app.Message{Queue: "other"}},
		"an invalid id":            {"\n", app.Message{Queue: "q"}},
	} {
		if got, err := h.publishOnce(test.dedupe, test.last); domain.CodeOf(err) != domain.Invalid {
			t.Errorf("%s gave %+v, %v", name, got, err)
		}
	}

	if got := h.batch(app.Message{Payload: []byte("1")}); got != "1/0 " {
		t.Errorf("the next item is %s, so a refused batch has stored something", got)
	}
}
