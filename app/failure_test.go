package app_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// storedFailures describes all that the store keeps about the failures of item 1.
func (h *house) storedFailures(store storage.Store) string {
	h.Helper()
	var lines []string
	h.must(store.View(h.Context(), func(r storage.Reader) error {
		failures, err := r.Failures([]int64{1})
		for _, f := range failures {
			line := fmt.Sprintf("round %d, attempt %d: %s of %s", f.Round, f.Attempt, f.Kind, f.Owner)
			if f.RoundEnded {
				line += " (ended)"
			}
			lines = append(lines, line)
		}
		return err
	}))
	return strings.Join(lines, "; ")
}

// lastErrors returns the last errors of item 1, as users see them.
func (h *house) lastErrors() (text string) {
	h.Helper()
	job, err := h.Job(h.Context(), 1)
	h.must(err)
	for _, f := range job.Failures {
		text += f.Error
	}
	return text
}

// Rules: ACK-4.2
func TestLastErrorGoesWithTheLeaseAndTheHistoryWithTheItem(t *testing.T) {
	const history = "round 1, attempt 1: error of worker"
	for name, row := range map[string]struct {
		wantStored string
		isRemoved  bool // the item is
		end        func(*house) (any, error)
	}{
		"ack": {wantStored: history, end: func(h *house) (any, error) { return h.Ack(h.Context(), app.Ack{Item: 1, Subscriber: "worker"}) }},
		"unpark": {wantStored: history + " (ended)", end: func(h *house) (any, error) {
			return h.Unpark(h.Context(), app.Unpark{Subscription: "s", Items: []int64{1}})
		}},
		"delete": {end: func(h *house) (any, error) { return h.Delete(h.Context(), "s") }},
		"move": {end: func(h *house) (any, error) {
			return h.Subscribe(h.Context(), app.Subscribe{Name: "s", Subscriber: "a", Rules: new(inbox.DefaultRules("r"))})
		}},
		"purge":  {isRemoved: true, end: func(h *house) (any, error) { return h.Purge(h.Context(), app.Purge{Queue: "q", Before: 1 << 40}) }},
		"expiry": {isRemoved: true, end: func(h *house) (any, error) { elapse(time.Hour); return h.publish("q", "2"), nil }},
		"ack and expiry": {isRemoved: true, end: func(h *house) (any, error) {
			_, err := h.Ack(h.Context(), app.Ack{Item: 1, Subscriber: "worker"})
			elapse(time.Hour)
			return h.publish("q", "2"), err
		}},
	} {
		inBubble(t, func(h *house, store *slowStore) {
			_, err := h.Publish(h.Context(), app.Message{Queue: "q", Payload: []byte("1"), Expires: inbox.When{In: 60}})
			h.must(err)
			h.must(h.consume(app.Consumer{MaxAttempts: 1}, func(context.Context, app.Delivery) error { return errors.New(strings.Repeat("é", 900)) })())
			h.equal("before", h.fate(1), "1 parked: "+strings.Repeat("é", 510)+"…")
			_, err = row.end(h)
			h.must(err)
			h.equal("stored after "+name, h.storedFailures(store), row.wantStored)
			if !row.isRemoved {
				h.equal("shown after "+name, h.lastErrors(), "")
			}
		})
	}
}

// leaseAndNack lets the subscriber w take item 1 from the subscription s, and give it back.
func (h *house) leaseAndNack(reason string) {
	h.Helper()
	_, err := h.Pull(h.Context(), app.Pull{Subscription: "s", Subscriber: "w"}, &strings.Builder{})
	h.must(err)
	_, err = h.Nack(h.Context(), app.Nack{Items: []int64{1}, Subscriber: "w", Reason: reason})
	h.must(err)
}

// Rules: ACK-4.1, ACK-4.4
func TestUnparkStartsANewRound(t *testing.T) {
	inBubble(t, func(h *house, store *slowStore) {
		rules := jobRules()
		rules.MaxAttempts = 2
		h.subscribe("s", "w", rules)
		h.publish("q", "1")
		h.leaseAndNack("first")
		h.leaseAndNack("")
		h.equal("after a nack without a reason", h.fate(1), "2 parked: "+inbox.NoReasonText)

		_, err := h.Unpark(h.Context(), app.Unpark{Subscription: "s", Items: []int64{1}})
		h.must(err)
		h.leaseAndNack("")
		h.equal("before the round's first error", h.fate(1), "1")
		h.leaseAndNack("second")
		h.equal("after it", h.fate(1), "2 parked: second")
		h.equal("stored", h.storedFailures(store), "round 1, attempt 1: error of w (ended); round 1, attempt 2: error of w (ended); "+
			"round 2, attempt 1: error of w; round 2, attempt 2: error of w")
	})
}

// Rules: ACK-4.4
func TestAJobThatIsLeasedAfreshShowsNoOldError(t *testing.T) {
	inBubble(t, func(h *house, store *slowStore) {
		h.subscribe("s", "w", jobRules())
		h.publish("q", "1")
		h.leaseAndNack("old")
		h.subscribe("s", "w", new(inbox.DefaultRules("q"))) // this removes the lease
		h.subscribe("s", "w", jobRules())
		_, err := h.Seek(h.Context(), app.Seek{Subscription: "s", Subscriber: "w"})
		h.must(err)
		h.leaseAndNack("")
		h.equal("fate", h.fate(1), "1")
		h.equal("stored", h.storedFailures(store), "round 1, attempt 1: error of w (ended); round 2, attempt 1: error of w")
	})
}

// Rules: ACK-4.4
func TestTakingBackAnAckStartsANewRound(t *testing.T) {
	h := newHouse(t)
	message := h.send("bob", "ann", "hello", 0).ID
	store := h.place.Open()
	h.must(store.Update(h.Context(), func(tx storage.Writer) error {
		return tx.AddFailure(inbox.Grant(inbox.Rules{}, "mail:ann", "ann", message, 0, 0).Failure("busy", 0))
	}))
	h.ack(message, "ann")
	h.must(h.Reopen(h.Context(), "ann", []int64{message}))
	h.equal("stored", h.storedFailures(store), "round 1, attempt 1: error of ann (ended)")
}
