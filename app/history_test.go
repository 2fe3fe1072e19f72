package app_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// history describes the failures of item 1 as [app.Job] has them.
func (h *house) history() string {
	h.Helper()
	job, err := h.Job(h.Context(), 1)
	h.must(err)
	var lines []string
	for _, f := range job.History {
		lines = append(lines, fmt.Sprintf("%d.%d %s: %s", f.Round, f.Attempt, f.Kind, f.Error))
	}
	return strings.Join(lines, "; ")
}

// loseLease lets the subscriber w lease what it can from the subscription s, and lets the leases run out.
func (h *house) loseLease() {
	h.pull("s", "w")
	elapse(3 * time.Second)
}

// Rules: ACK-4.5
func TestALostLeaseIsStoredOnceBeforeItChanges(t *testing.T) {
	const lost = "round 1, attempt 1: lost of w"
	ackAs := func(who string) func(*house) { return func(h *house) { h.ack(1, who) } }
	consume := func(h *house) {
		h.must(h.consume(app.Consumer{}, func(context.Context, app.Delivery) error { return nil })())
	}
	for name, row := range map[string]struct {
		isLast bool
		change func(*house)
		want   string
	}{
		"a pull retries it":         {change: func(h *house) { h.pull("s", "v") }, want: lost},
		"a consumer retries it":     {change: consume, want: lost},
		"a pull parks it":           {isLast: true, change: func(h *house) { h.pull("s", "v") }, want: lost},
		"a consumer parks it":       {isLast: true, change: consume, want: lost},
		"another subscriber acks":   {change: ackAs("v"), want: lost},
		"another acks it when dead": {isLast: true, change: ackAs("v"), want: lost},
		"its owner acks late":       {change: ackAs("w")},
		"it expires":                {change: func(h *house) { elapse(time.Hour); h.pull("s", "v") }, want: lost + " (ended)"},
		"sharing ends":              {change: func(h *house) { h.subscribe("s", "w", new(inbox.DefaultRules("q"))) }, want: lost + " (ended)"},
		"it is unparked": {isLast: true, want: lost + " (ended)", change: func(h *house) {
			_, err := h.Unpark(h.Context(), app.Unpark{Subscription: "s", Items: []int64{1}})
			h.must(err)
		}},
	} {
		inBubble(t, func(h *house, store *slowStore) {
			rules := jobRules()
			if row.isLast {
				rules.MaxAttempts = 1
			}
			h.subscribe("s", "w", rules)
			h.subscribe("s", "v", nil)
			_, err := h.Publish(h.Context(), app.Message{Queue: "q", Payload: []byte("1"), Expires: inbox.When{In: 60}})
			h.must(err)
			h.loseLease()
			h.equal(name+", before", h.history(), "1.1 lost: "+inbox.LostLeaseText)
			row.change(h)
			h.equal(name, h.storedFailures(store), row.want)
		})
	}
}

// Rules: ACK-4.6
func TestADeadJobIsNotBlamedOnAnEarlierError(t *testing.T) {
	inBubble(t, func(h *house, _ *slowStore) {
		h.subscribe("s", "w", jobRules())
		h.publish("q", "1")
		h.leaseAndNack("smtp: 421")
		h.loseLease()
		h.equal("while it has an attempt left", h.lastErrors(), "smtp: 421")
		h.loseLease()
		for _, when := range []string{"before it is stored as parked", "afterward"} {
			h.equal("Job, "+when, h.lastErrors(), inbox.LostLeaseText)
			h.equal("Item, "+when, h.fate(1), "3 parked: "+inbox.LostLeaseText)
			h.equal("History, "+when, h.history(), "1.1 error: smtp: 421; 1.2 lost: "+inbox.LostLeaseText+"; 1.3 lost: "+inbox.LostLeaseText)
			h.pull("s", "w")
		}
	})
}

// Rules: ACK-4.2, ACK-4.3, LIB-7.1
func TestPostponementsShareARecordThatOutlastsSuccess(t *testing.T) {
	inBubble(t, func(h *house, _ *slowStore) {
		h.publish("q", "1")
		calls := 0
		stop := h.consume(app.Consumer{}, func(context.Context, app.Delivery) error {
			switch calls++; {
			case calls == 1:
				return errors.New("refused")
			case calls <= 50:
				return fmt.Errorf("quota %d: %w", calls, app.RetryAfter(time.Second))
			}
			return nil
		})
		elapse(5 * time.Minute)
		h.must(stop())
		h.equal("fate", h.fate(1), "acked")
		h.equal("history", h.history(), "1.1 error: refused; 1.2 postponed: quota 50: retry after 1 s")
	})
}

// Rules: ACK-4.3
func TestAShutdownIsNoFailureOfTheJob(t *testing.T) {
	inBubble(t, func(h *house, _ *slowStore) {
		h.publish("q", "1")
		h.must(h.consume(app.Consumer{}, func(ctx context.Context, _ app.Delivery) error {
			<-ctx.Done()
			return ctx.Err()
		})())
		h.equal("fate", h.fate(1), "0")
		h.equal("history", h.history(), "")
	})
}

// Rules: LIB-17.3
func TestAConsumerLogsTheJobsThatHaveDiedOfLostLeases(t *testing.T) {
	for name, park := range map[string]func(*house){
		"the consumer parks it": func(*house) {},
		"another command does":  func(h *house) { h.subscribe("s", "w", rules("share=one consume=on_ack lease=9 attempts=1")) },
	} {
		inBubble(t, func(h *house, _ *slowStore) {
			h.subscribe("s", "w", rules("share=one consume=on_ack lease=3 attempts=1"))
			h.publish("q", "1")
			h.loseLease()
			h.publish("q", "2")
			h.loseLease() // this pull reports the death of item 1
			park(h)

			var log strings.Builder
			consumer := app.Consumer{Lease: 3 * time.Second, MaxAttempts: 1, Log: slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelError}))}
			stop := h.consume(consumer, func(context.Context, app.Delivery) error { return nil })
			elapse(time.Minute)
			h.must(stop())
			if got := log.String(); strings.Count(got, "\n") != 1 || !strings.Contains(got, "item=2 attempt=1 worker=w") {
				t.Errorf("%s: the log has %q", name, got)
			}
		})
	}
}

// historySpy counts the calls that recording a history could add to a transaction.
type historySpy struct {
	storage.Writer
	calls map[string]int
}

func (s historySpy) Failures(items []int64) ([]inbox.Failure, error) {
	s.calls["history"]++
	return s.Writer.Failures(items)
}

func (s historySpy) AddFailure(f inbox.Failure) error {
	s.calls["history"]++
	return s.Writer.AddFailure(f)
}

func (s historySpy) EndRound(subscription string, items []int64) error {
	s.calls["history"]++
	return s.Writer.EndRound(subscription, items)
}

func (s historySpy) LeasesOn(items []int64) ([]inbox.Lease, error) {
	s.calls["leases"]++
	return s.Writer.LeasesOn(items)
}

func (s historySpy) Leases(subscription string, query storage.LeaseQuery) ([]inbox.Lease, error) {
	s.calls["leases"]++
	return s.Writer.Leases(subscription, query)
}

func (s historySpy) Park(subscription string, query storage.LeaseQuery) (int64, error) {
	s.calls["leases"]++
	return s.Writer.Park(subscription, query)
}

type spiedStore struct {
	storage.Store
	calls map[string]int
}

func (s spiedStore) Update(ctx context.Context, fn func(storage.Writer) error) error {
	return s.Store.Update(ctx, func(tx storage.Writer) error { return fn(historySpy{tx, s.calls}) })
}

// Rules: ACK-4.9
func TestASuccessfulAttemptCostsNothingForItsHistory(t *testing.T) {
	for _, hasFailed := range []bool{false, true} {
		inBubble(t, func(h *house, store *slowStore) {
			h.subscribe("s", "w", jobRules())
			h.publish("q", "1")
			if hasFailed {
				h.leaseAndNack("once")
			}
			calls := map[string]int{}
			store.Store = spiedStore{store.Store, calls}

			h.pull("s", "w")
			h.ack(1, "w")
			h.equal("a pull and an ack", fmt.Sprint(calls), "map[leases:1]") // each ack searches for exhausted leases

			h.publish("q", "2")
			h.must(h.consume(app.Consumer{}, func(context.Context, app.Delivery) error { return nil })())
			h.equal("fate", h.fate(2), "acked")
			h.equal("a consumer's calls for the history", fmt.Sprint(calls["history"]), "0")
		})
	}
}
