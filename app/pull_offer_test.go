package app_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// recipient prints the ids of an offer.
type recipient struct {
	maxItems int                   // a larger offer is too long by one byte; 0 for no limit
	refuses  func(inbox.Item) bool // it declines an offer with such an item; may be nil
	written  []int64               // the items that BeforeWrite has seen
}

func (r *recipient) Excess(offer app.Offer) int {
	if r.maxItems > 0 && len(offer.Items) > r.maxItems {
		return 1
	}
	return 0
}

func (r *recipient) Accepts(offer app.Offer) bool {
	return r.refuses == nil || !slices.ContainsFunc(offer.Items, r.refuses)
}

func (r *recipient) Format(offer app.Offer) []byte { return fmt.Append(nil, idsOfItems(offer.Items)) }

func (r *recipient) BeforeWrite(_ context.Context, offer app.Offer) {
	r.written = append(r.written, idsOfItems(offer.Items)...)
}

func idsOfItems(items []inbox.Item) (ids []int64) {
	for _, item := range items {
		ids = append(ids, item.ID)
	}
	return ids
}

// pullFor pulls all due subscriptions of w, and returns the result and the output.
func (h *house) pullFor(r *recipient, maxBytes int) (app.Handover, string) {
	h.Helper()
	var out strings.Builder
	handover, err := h.PullFor(h.Context(), r, app.Pull{Due: true, Subscriber: "w", MaxBytes: maxBytes}, &out)
	h.must(err)
	return handover, out.String()
}

func (h *house) advance(subscription string) (stoppedAt []int64) {
	h.Helper()
	offer, err := h.Advance(h.Context(), app.Pull{Subscription: subscription, Subscriber: "w"})
	h.must(err)
	return idsOfItems(offer.Items)
}

func everyKindOfSubscription() []string {
	return []string{"", "consume=on_ack", "share=one", "share=one consume=on_ack", "select=latest limit=2", "select=latest_per_key"}
}

// Rules: PULL-17.1, VIEW-1.2
func TestNeitherADeclinedOfferNorAFailingFormMarksAnything(t *testing.T) {
	for _, changes := range everyKindOfSubscription() {
		t.Run(changes, func(t *testing.T) {
			h := newHouse(t)
			h.fill("q", 2)
			h.subscribe("s", "w", rules(changes))
			before := h.line("s", "w")

			declining := &recipient{refuses: func(item inbox.Item) bool { return item.ID == 2 }}
			handover, output := h.pullFor(declining, 0)
			if !handover.IsDeclined || handover.Delivered != 0 || output != "" || declining.written != nil {
				t.Fatalf("it has printed %q and announced %v, with the result %+v", output, declining.written, handover)
			}
			h.wantEqual(idsOfItems(handover.Offer.Items), []int64{1, 2})

			broken := errors.New("no form")
			form := func(inbox.Plan) ([]byte, error) { return []byte("half"), broken }
			var out strings.Builder
			if _, err := h.Pull(t.Context(), app.Pull{Due: true, Subscriber: "w", Form: form}, &out); !errors.Is(err, broken) || out.Len() > 0 {
				t.Fatalf("it has printed %q, with the error %v", out.String(), err)
			}
			h.wantEqual(h.line("s", "w"), before)

			handover, output = h.pullFor(&recipient{}, 0)
			if handover.IsDeclined || handover.Delivered != 2 || output != "[1 2]" {
				t.Errorf("it has printed %q, with the result %+v", output, handover)
			}
		})
	}
}

// Rules: PULL-17.5
func TestARefusedPullPrintsAndMarksNothing(t *testing.T) {
	for _, changes := range everyKindOfSubscription() {
		t.Run(changes, func(t *testing.T) {
			h := newHouse(t)
			h.fill("q", 2)
			h.subscribe("s", "w", rules(changes))
			before := h.line("s", "w")

			refusal := errors.New("not now")
			request := app.Pull{Due: true, Subscriber: "w", Control: app.PullControl{Refusal: func() error { return refusal }}}
			var out strings.Builder
			if _, plan, err := h.PullWithPlan(t.Context(), request, &out); !errors.Is(err, refusal) || plan != nil || out.Len() > 0 {
				t.Fatalf("it has printed %q, with the plan %+v and the error %v", out.String(), plan, err)
			}
			h.wantEqual(h.line("s", "w"), before)

			refusal = nil
			pulled, err := h.Pull(t.Context(), request, &out)
			h.must(err)
			h.wantEqual(pulled.Delivered, int64(2))
		})
	}
}

// Rules: PULL-17.5
func TestPullWithPlanReturnsThePlanThatIsMadeUnderTheLock(t *testing.T) {
	h := newHouse(t)
	h.fill("q", 2)
	h.subscribe("s", "w", rules("share=one limit=1"))
	h.subscribe("s", "rival", nil)
	request := app.Pull{Due: true, Subscriber: "w"}

	h.store.between = func() { h.pull("s", "rival") } // takes item 1, which the snapshot has offered
	_, plan, err := h.PullWithPlan(t.Context(), request, &failing{})
	h.code(err, domain.Output)
	h.wantEqual(plan.Batches[0].Items, []int64{2})

	_, plan, err = h.PullWithPlan(t.Context(), request, io.Discard)
	h.must(err)
	h.wantEqual(plan.Batches[0].Items, []int64{2})

	_, plan, err = h.PullWithPlan(t.Context(), request, io.Discard)
	h.must(err)
	if plan != nil {
		t.Errorf("a pull with nothing to do has the plan %+v", plan)
	}
}

// Rules: PULL-17.1
func TestRecipientDecidesOnThePlanThatIsMadeUnderTheLock(t *testing.T) {
	for refused, want := range map[int64]string{1: "[2]", 2: ""} {
		h := newHouse(t)
		h.fill("q", 2)
		h.subscribe("s", "w", rules("share=one limit=1"))
		h.subscribe("s", "rival", nil)

		h.store.between = func() { h.pull("s", "rival") } // takes item 1, which the snapshot has offered
		handover, output := h.pullFor(&recipient{refuses: func(item inbox.Item) bool { return item.ID == refused }}, 0)

		h.wantEqual(output, want)
		h.wantEqual(idsOfItems(handover.Offer.Items), []int64{2})
		h.wantEqual(len(handover.Offer.Postponed), 0)
	}
}

// Rules: PULL-17.1
func TestRecipientIsToldBeforeAWriteThatFails(t *testing.T) {
	h := newHouse(t)
	h.publish("q", "1")
	h.subscribe("s", "w", rules(""))

	r := &recipient{}
	_, err := h.PullFor(t.Context(), r, app.Pull{Due: true, Subscriber: "w"}, &failing{})

	h.code(err, domain.Output)
	h.wantEqual(r.written, []int64{1})
	h.wantEqual(h.line("s", "w").Cursor, int64(0))
}

// Rules: PULL-17.2
func TestOfferShrinksToFitWithinOneTransaction(t *testing.T) {
	h := newHouse(t)
	for range 4 {
		h.publish("q", `"`+strings.Repeat("x", 500)+`"`)
	}
	h.subscribe("s", "w", rules(""))

	before := h.store.updates.Load()
	handover, output := h.pullFor(&recipient{maxItems: 2}, 3000)

	h.wantEqual(output, "[1 2]")
	h.wantEqual(slices.Sorted(slices.Values(idsOfItems(handover.Offer.Postponed))), []int64{3, 4})
	h.wantEqual(int(h.store.updates.Load()-before), 1)

	_, output = h.pullFor(&recipient{maxItems: 2}, 3000)
	h.wantEqual(output, "[3 4]")
}

// The second subscription has no room at first, and its filter cannot run under the lock.
// Rules: PULL-17.2
func TestSmallerOfferMayHaveRoomForAnotherSubscription(t *testing.T) {
	h := newHouse(t)
	for _, size := range []int{300, 300, 1200} {
		h.publish("q", `"`+strings.Repeat("x", size)+`"`)
	}
	h.publish("other", "4")
	h.subscribe("a", "w", rules(""))
	h.subscribe("b", "w", rules("queue=other filter=.payload==4"))

	h.store.between = func() { h.publish("unread", "5") } // so the plan is made again
	var out strings.Builder
	_, err := h.PullFor(t.Context(), &rejectsLongText{}, app.Pull{Due: true, Subscriber: "w", MaxBytes: 2100}, &out)

	h.must(err)
	h.wantEqual(out.String(), "[1 2 4]")
}

// rejectsLongText has so much overhead that a plan's output may have only 1,500 bytes.
type rejectsLongText struct{ recipient }

func (*rejectsLongText) Excess(offer app.Offer) int { return len(offer.Plan.Output()) - 1500 }

// Rules: PULL-17.2
func TestSmallestOfferIsDeliveredEvenIfItDoesNotFit(t *testing.T) {
	h := newHouse(t)
	h.fill("q", 2)
	h.publish("other", "3")
	h.subscribe("a", "w", rules(""))
	h.subscribe("b", "w", rules("queue=other"))

	_, output := h.pullFor(&recipient{maxItems: 1}, 3000)
	h.wantEqual(output, "[1 2]")

	_, output = h.pullFor(&recipient{maxItems: 1}, 3000)
	h.wantEqual(output, "[3]")
}

// Rules: PULL-17.2
func TestSmallerOfferCountsOnlyWhatAPullOfItsSizeWould(t *testing.T) {
	scenes := map[string]func(h *house){
		"errors among the latest items": func(h *house) {
			for range 20 {
				h.publish("q", "1")
				h.publish("q", `{"text":"`+strings.Repeat("x", 200)+`"}`)
			}
			h.subscribe("s", "w", rules("select=latest limit=20 filter=.payload.text"))
		},
		"an expired job behind many retries": func(h *house) {
			h.fill("q", 100)
			h.expire("101", 1)
			h.subscribe("s", "w", rules("share=one consume=on_ack"))
			h.pullAs(app.Pull{Subscription: "s", Subscriber: "w", MaxBytes: 9000})
			h.at(h.clock.now.Load() + 2*inbox.DefaultLease)
		},
	}
	for name, prepare := range scenes {
		t.Run(name, func(t *testing.T) {
			h := newHouse(t)
			prepare(h)
			want, err := h.Preview(t.Context(), app.Pull{Due: true, Subscriber: "w", MaxBytes: inbox.MinMaxBytes})
			h.must(err)

			handover, err := h.PullFor(t.Context(), &neverFits{}, app.Pull{Due: true, Subscriber: "w", MaxBytes: 9000}, io.Discard)

			h.must(err)
			h.wantEqual(string(handover.Offer.Plan.Output()), string(want.Plan.Output()))
		})
	}
}

// neverFits has so much overhead that it gets the smallest offer.
type neverFits struct{ recipient }

func (*neverFits) Excess(app.Offer) int { return 9000 }

// Rules: PULL-17.2
func TestOfferOfOneSubscriptionReportsNoOtherAsSkipped(t *testing.T) {
	h := newHouse(t)
	h.fill("q", 2)
	for _, name := range []string{"a", "b", "broken"} {
		h.subscribe(name, "w", rules(""))
	}
	h.must(h.place.Break("broken", "a newer version"))

	handover, _ := h.pullFor(&recipient{maxItems: 2}, 3000)
	h.wantEqual(len(handover.Skipped), 0)

	handover, _ = h.pullFor(&recipient{maxItems: 2}, 3000)
	h.wantEqual(len(handover.Skipped), 1)
}

// Rules: PULL-17.3
func TestPreviewReturnsWholeItemsWithoutTheWriteLock(t *testing.T) {
	h := newHouse(t)
	long := `"` + strings.Repeat("x", 5000) + `"`
	h.publish("q", long)
	h.subscribe("s", "w", rules("share=one consume=on_ack"))

	before := h.store.updates.Load()
	offer, err := h.Preview(t.Context(), app.Pull{Due: true, Subscriber: "w"})

	h.must(err)
	h.wantEqual(h.store.updates.Load(), before)
	if len(offer.Items) != 1 || string(offer.Items[0].Payload) != long || offer.IsPartial {
		t.Fatalf("the offer is %+v", offer)
	}
	h.wantEqual(string(offer.Plan.Output()), h.due("w"))
}

// Rules: PULL-17.3, PULL-17.4
func TestAdvanceReachesAnItemThatAPreviewHasNoTimeFor(t *testing.T) {
	h := newBacklog(t, 2500, "filter=.payload==2400")

	offer, err := h.Preview(t.Context(), app.Pull{Subscription: "s", Subscriber: "w"})
	h.must(err)
	if !offer.IsPartial || len(offer.Items) > 0 {
		t.Fatalf("the preview has the items %v; partial: %t", idsOfItems(offer.Items), offer.IsPartial)
	}

	h.wantEqual(h.advance("s"), []int64{2400})
	h.wantEqual(h.line("s", "w").Cursor, int64(2000))
}

// Rules: PULL-17.4
func TestAdvanceNeverPassesAnItemThatItCouldDeliver(t *testing.T) {
	for _, changes := range everyKindOfSubscription() {
		t.Run(changes, func(t *testing.T) {
			h := newHouse(t)
			h.fill("q", 2)
			h.subscribe("s", "w", rules(changes+" filter=.payload==0"))

			h.wantEqual(len(h.advance("s")), 0)
			h.wantEqual(h.line("s", "w").Cursor, int64(2))

			h.publish("q", "3")
			h.store.between = func() { h.publish("q", "0") } // arrives after the snapshot
			h.advance("s")
			h.publish("q", "5")

			before := h.store.updates.Load()
			h.wantEqual(h.advance("s"), []int64{4})
			h.wantEqual(h.store.updates.Load(), before)

			_, output := h.pullFor(&recipient{}, 0)
			h.wantEqual(output, "[4]")
		})
	}
}

// The snapshot has only an expired item to pass. A retry and a new job are waiting once the lock is taken.
// Rules: PULL-17.4
func TestAdvanceLeavesAJobThatBecomesDueBeforeItHasTheLock(t *testing.T) {
	h := newHouse(t)
	h.publish("q", "0")
	h.subscribe("s", "w", rules("share=one consume=on_ack"))
	h.pull("s", "w")
	h.expire("2", 1)
	h.at(h.clock.now.Load() + 2)

	h.store.between = func() { h.publish("q", "3"); h.at(h.clock.now.Load() + inbox.DefaultLease) }
	h.advance("s")

	_, output := h.pullFor(&recipient{}, 0)
	h.wantEqual(output, "[1 3]")
}

// Rules: PULL-17.4
func TestAdvanceLeavesItsCountsForTheNextPull(t *testing.T) {
	h := newHouse(t)
	h.fill("q", 2)
	h.subscribe("s", "w", rules("filter=.payload.n"))

	h.advance("s")
	h.wantEqual(h.line("s", "w").Cursor, int64(2))

	handover, err := h.PullFor(t.Context(), &recipient{}, app.Pull{Due: true, Subscriber: "w"}, io.Discard)
	h.must(err)
	h.wantEqual(handover.Offer.Plan.Batches[0].Status.Counts.Errors, int64(2))
}
