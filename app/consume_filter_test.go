package app_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// prepareWorkers creates the subscription of [house.consume], as an operator would.
func (h *house) prepareWorkers(rules inbox.Rules) {
	h.Helper()
	rules.Queue, rules.Share, rules.Consume = "q", inbox.One, inbox.OnAck
	h.must(errorOf(h.Subscribe(h.Context(), app.Subscribe{Name: "s", Subscriber: "worker", Rules: &rules})))
}

// runWorker starts a worker, lets it handle the waiting jobs, and stops it.
func (h *house) runWorker(c app.Consumer) error { return h.consume(c, succeed)() }

func (h *house) storedFilter() string {
	h.Helper()
	sub, _, err := h.Subscription(h.Context(), "s")
	h.must(err)
	return sub.Rules.Filter
}

func (h *house) everythingStored() string {
	h.Helper()
	overview, err := h.Overview(h.Context())
	h.must(err)
	return domain.JSON(overview)
}

// Rules: LIB-2.12
func TestWorkerChangesNoFilter(t *testing.T) {
	const own, marked = ".payload > 0", `"fixed builds" as $withdraw | .payload > 0`
	withFilter := func(filter string) func(*house) {
		return func(h *house) { h.prepareWorkers(inbox.Rules{Filter: filter}) }
	}
	pullOne := func(h *house) {
		h.prepareWorkers(inbox.Rules{})
		h.publish("q", "1")
		h.must(errorOf(h.Pull(h.Context(), app.Pull{Subscription: "s", Subscriber: "worker"}, new(strings.Builder))))
	}

	for name, c := range map[string]struct {
		before     func(*house)
		filter     string
		isRefused  bool
		wantStored string
	}{
		"another filter":             {before: withFilter(".payload > 1"), filter: own, isRefused: true, wantStored: ".payload > 1"},
		"a worker without a filter":  {before: withFilter(own), isRefused: true, wantStored: own},
		"a worker without a marker":  {before: withFilter(marked), filter: own, isRefused: true, wantStored: marked},
		"other spacing":              {before: withFilter(own), filter: ".payload>0", wantStored: own},
		"other spacing in a marker":  {before: withFilter(marked), filter: `"fixed builds"as$withdraw|.payload>0`, wantStored: marked},
		"an operator has created it": {before: withFilter(""), filter: own, wantStored: own},
		"it starts with new items": {filter: own, wantStored: own, before: func(h *house) {
			h.publish("q", "1")
			h.prepareWorkers(inbox.Rules{Start: inbox.StartNew})
		}},
		"somebody has pulled": {before: pullOne, filter: own, isRefused: true},
		"somebody has pulled and left": {filter: own, isRefused: true, before: func(h *house) {
			pullOne(h)
			h.must(h.Unsubscribe(h.Context(), "s", "worker"))
		}},
		"a worker has waited for every item": {filter: own, isRefused: true, before: func(h *house) { h.must(h.runWorker(app.Consumer{})) }},
		"it was deleted and created again": {filter: own, wantStored: own, before: func(h *house) {
			h.must(h.runWorker(app.Consumer{}))
			h.must(errorOf(h.Delete(h.Context(), "s")))
			h.prepareWorkers(inbox.Rules{})
		}},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(h *house, _ *slowStore) {
				c.before(h)
				id := h.publish("q", "2")
				before := h.everythingStored()

				err := h.runWorker(app.Consumer{Filter: c.filter, Subscriber: "newcomer", MaxAttempts: 7, OrderByKey: true})

				h.equal("the stored filter", h.storedFilter(), c.wantStored)
				if !c.isRefused {
					h.must(err)
					h.equal("the job", h.fate(id), "acked")
					return
				}
				h.code(err, domain.Invalid)
				h.equal("the cause is the filter", strings.Contains(err.Error(), "never changes"), true)
				h.equal("the database", h.everythingStored(), before)
			})
		})
	}
}

// Rules: LIB-2.16
func TestWorkerRefusesAMistypedFilterBeforeItStoresIt(t *testing.T) {
	for filter, want := range map[string]string{
		`.by == "a=b"`:           `reads the field "by"`,
		`.payload.by // .by`:     `reads the field "by"`,
		`.payload.by = "a=b"`:    "use == to compare",
		`.payload | .by = "a=b"`: "use == to compare",

		`.payload.by == "a=b"`:       "",
		`.payload.by != ".by == 1"`:  "",
		`.payload | .by >= "a = b"`:  "",
		`.payload.by # not .by = 1`:  "",
		`.payload.n = 1 | .id == 1`:  "",
		`.payload | select(.by).by?`: "",
	} {
		inBubble(t, func(h *house, _ *slowStore) {
			id := h.publish("q", `{"by":"a=b"}`)
			before := h.everythingStored()

			err := h.runWorker(app.Consumer{Filter: filter})

			if want == "" {
				h.must(err)
				h.equal(filter, h.fate(id), "acked")
				return
			}
			if !strings.Contains(fmt.Sprint(err), want) {
				h.Errorf("%s: got %v, want %s", filter, err, want)
			}
			h.equal("the database", h.everythingStored(), before)
		})
	}
}

// Rules: LIB-2.17
func TestWorkerRefusesDurationsWithoutAUnit(t *testing.T) {
	inBubble(t, func(h *house, _ *slowStore) {
		for want, c := range map[string]app.Consumer{
			"Drain is only 30 nanoseconds; give it a unit, as in 30 * time.Second":                 {Drain: 30},
			"Timeout is only 60 nanoseconds; give it a unit, as in 60 * time.Second":               {Timeout: 60},
			"DeleteAfter is only 2592000 nanoseconds; give it a unit, as in 2592000 * time.Second": {DeleteAfter: 30 * 86400},
		} {
			h.equal("the error", fmt.Sprint(h.runWorker(c)), want)
		}
	})
}
