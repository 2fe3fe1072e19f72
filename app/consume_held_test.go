package app_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/ruleflags"
)

func (h *house) storeFilter(filter string) {
	h.Helper()
	change := ruleflags.Change{Names: []string{"filter"}, Values: inbox.Rules{Filter: filter}}
	h.must(errorOf(h.ChangeRules(h.Context(), "s", "", change, nil)))
}

// Rules: LIB-2.15
func TestWorkerTakesNoJobWhileTheStoredFilterDoesNotFit(t *testing.T) {
	const own = ".payload > 0"
	withQueue := app.Consumer{Queue: "q", Filter: own}
	for name, row := range map[string]struct {
		consumer app.Consumer
		stored   string
	}{
		"a wider filter":    {withQueue, ".payload >= 0"},
		"a narrower filter": {withQueue, ".payload > 9"},
		"no filter":         {withQueue, ""},
		"a stray field":     {app.Consumer{}, ".amount > 0"},
		"an assignment":     {app.Consumer{}, ".payload = 1"},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(h *house, store *slowStore) {
				h.prepareWorkers(inbox.Rules{Filter: own, Lease: 60})
				var log strings.Builder
				c := row.consumer
				c.Subscription, c.Workers, c.Log = "s", 3, slog.New(slog.NewTextHandler(&log, nil))
				c.Backoff = func(int) time.Duration { return 5 * time.Second }
				retried, running := h.publish("q", "1"), h.publish("q", "2")

				ctx, stop := context.WithCancel(h.Context())
				ended := make(chan error, 1)
				go func() {
					ended <- h.Consume(ctx, c, func(_ context.Context, d app.Delivery) error {
						if d.ID == running {
							time.Sleep(90 * time.Second) // longer than its lease
						}
						if d.ID == retried && d.Attempt == 1 {
							return errors.New("no")
						}
						return nil
					})
				}()
				synctest.Wait()

				h.storeFilter(row.stored)
				foreign, later := h.publish("q", "0"), h.publish("q", "3")
				elapse(2 * time.Minute)
				fates := func() string {
					return fmt.Sprintf("%q", []string{h.fate(retried), h.fate(running), h.fate(foreign), h.fate(later)})
				}
				h.equal("the jobs", fates(), `["1: no" "acked" "" ""]`)

				commits := store.commits.Load()
				elapse(time.Minute)
				h.equal("the commits of a held worker", store.commits.Load()-commits, int64(0))

				h.storeFilter(own + " ")
				elapse(2 * time.Second)
				h.equal("the jobs afterward", fates(), `["acked" "acked" "" "acked"]`)

				h.storeFilter(row.stored)
				elapse(2 * time.Second)
				stop()
				h.must(<-ended)
				h.equal("one error each time", strings.Count(log.String(), "level=ERROR"), 2)
			})
		})
	}
}

// Rules: LIB-2.15
func TestWorkerWithoutAQueueFollowsAnyFilterThatIsNotMistyped(t *testing.T) {
	inBubble(t, func(h *house, _ *slowStore) {
		h.prepareWorkers(inbox.Rules{Filter: ".payload > 5"})
		go func() { _ = h.Consume(h.Context(), app.Consumer{Subscription: "s"}, succeed) }()
		synctest.Wait()

		h.storeFilter(".payload > 0")
		id := h.publish("q", "1")
		elapse(time.Second)

		h.equal("the job", h.fate(id), "acked")
	})
}

// Rules: LIB-2.7, LIB-2.15
func TestHeldWorkerEndsWhenItsSubscriptionMoves(t *testing.T) {
	inBubble(t, func(h *house, _ *slowStore) {
		stop := h.consume(app.Consumer{}, succeed)
		h.storeFilter(".key")
		elapse(time.Second)

		h.subscribe("s", "worker", rules("queue=other filter=.key share=one consume=on_ack"))
		elapse(time.Second)

		h.code(stop(), domain.Invalid)
	})
}

// Rules: LIB-2.16
func TestWorkerRefusesAMistypedStoredFilter(t *testing.T) {
	for filter, want := range map[string]string{`.by == "a"`: `reads the field "by"`, `.payload.by = "a"`: "use == to compare"} {
		h := newHouse(t)
		h.prepareWorkers(inbox.Rules{Filter: filter})
		before := h.everythingStored()

		_, err := h.StartWorker(t.Context(), app.Consumer{Subscription: "s", Subscriber: "newcomer"})

		h.code(err, domain.Invalid)
		if text := fmt.Sprint(err); !strings.Contains(text, want) || !strings.HasSuffix(text, "run tundish subscribe s --filter FILTER") {
			t.Errorf("%s: got %v, want %s", filter, err, want)
		}
		h.equal("the database", h.everythingStored(), before)
	}
}
