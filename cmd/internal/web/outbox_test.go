package web

import (
	"context"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	worker "github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/delivery"
	"github.com/tundish-go/tundish/ports/storage"
)

// changedPrompt stores a prompt of the workspace web after a change.
func (r *rig) changedPrompt(change func(*outbox.Entry)) {
	e, err := r.prompt.Accept(r.Context(), "web", "ses", "", "", "hello", nil)
	r.must(err)
	change(e)
	r.must(r.store.UpdateLane(r.Context(), e.Lane(), func(w storage.LaneWriter) error { return w.Put(*e) }))
}

// Rules: OUT-22.1
func TestPageKnowsOfALostWorker(t *testing.T) {
	r := newRig(t)
	r.changedPrompt(func(e *outbox.Entry) { e.Status, e.SendToken, e.AttemptNo = outbox.StatusDelivering, "token", 1 })
	inOrder(t, r.get("/outbox"), "web: worker lost (1 prompt)", "use the service or the command that normally sends", "hello", "worker lost")
	inOrder(t, r.get("/"), `href="/outbox">a worker died or stalled`)
}

// Rules: OUT-22.3
func TestPageAsksBeforeItUnparksRestoredPrompts(t *testing.T) {
	r := newRig(t)
	r.changedPrompt(func(e *outbox.Entry) { e.Unknown = true })
	r.post("park", "workspace", "web")
	question := r.press("resume", "workspace", "web")
	inOrder(t, question+r.get("/outbox"), "they may arrive twice", "web: paused, in doubt")
	inOrder(t, r.click(question, "Resume it"), "web is not paused any more")
	lacks(t, r.get("/outbox"), "in doubt")
}

// Rules: OUT-22.11
func TestPageRereadsALargeOutboxOnlyAfterAnAction(t *testing.T) {
	r := newRig(t)
	for i := range 1000 {
		_, err := r.prompt.Accept(r.Context(), "web", strconv.Itoa(i), "", "", "hello", nil)
		r.must(err)
	}
	r.get("/")
	r.changedPrompt(func(*outbox.Entry) {})
	inOrder(t, r.get("/outbox"), "1000 prompts undelivered")
	r.post("park", "workspace", "other")
	inOrder(t, r.get("/outbox"), "1001 prompts undelivered")
}

// Rules: WEB-1.5
func TestPageGivesCommandsOnlyWhereItHasNoButtons(t *testing.T) {
	r := newRig(t)
	fail := func(e *outbox.Entry) { e.Status, e.Attempts = outbox.StatusError, 1 }
	r.stopped("shop", "ses_1", "run the tests")
	r.changedPrompt(fail)
	r.post("park", "workspace", "idle")

	page := r.get("/outbox")
	inOrder(t, page, "Resume it", "run the tests", "Send again", "hello", "Retry")
	if strings.Contains(page, "tundish outbox") {
		t.Errorf("the page repeats its buttons as commands:\n%s", page)
	}

	r.changedPrompt(func(*outbox.Entry) {})
	inOrder(t, r.get("/outbox?status=pending"), "shop: may have arrived (1 prompt)", "tundish outbox dismiss")

	r.changedPrompt(fail)
	r.post("resume", "workspace", "idle")
	inOrder(t, r.get("/outbox"), "web: failed (2 prompts)", "tundish outbox retry --all web")
}

// turnTaker is a receiver whose agent is in a turn until the test ends that.
type turnTaker struct {
	isBusy   atomic.Bool
	received chan string
}

func (*turnTaker) Kind() string                          { return "test" }
func (*turnTaker) PeerID(outbox.Entry, time.Time) string { return "" }

func (a *turnTaker) IsBusy(context.Context, string) (bool, error) { return a.isBusy.Load(), nil }

func (a *turnTaker) Deliver(_ context.Context, send delivery.Send) error {
	a.isBusy.Store(true)
	a.received <- send.Entry.Text
	return nil
}

// Rules: OUT-23.3, WEB-3.10
func TestResentPromptWaitsForTheEndOfATurn(t *testing.T) {
	r := newRig(t)
	agent := &turnTaker{received: make(chan string, 3)}
	agent.isBusy.Store(true)
	box, err := worker.New(worker.Options{Store: r.store, Clock: r.clock, Routes: []worker.Route{{Deliverer: agent, Order: worker.OrderTurns}}})
	r.must(err)

	r.stopped("web", "ses", "the first")
	r.changedPrompt(func(*outbox.Entry) {})
	inOrder(t, r.click(r.click(r.get("/outbox"), "Send again"), "Send it again"), "waits to be sent again")

	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	running.Go(func() { _ = box.Run(t.Context(), nil, 10*time.Millisecond) }) // it ends with the test
	awaitPage := func(waiting string) string {
		t.Helper()
		for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(10 * time.Millisecond) { // the worker gives no notice
			if page := r.get("/outbox"); strings.Contains(page, "Waiting <small>"+waiting) && strings.Contains(page, "awaits turn") {
				return page
			}
		}
		t.Fatalf("the page never has %s prompts that await a turn:\n%s", waiting, r.get("/outbox"))
		return ""
	}
	inOrder(t, awaitPage("2"), "the first", "awaits turn", "hello")

	agent.isBusy.Store(false)
	r.clock.at.Add(5)
	inOrder(t, awaitPage("1"), "hello", "awaits turn")
	if len(agent.received) != 1 || <-agent.received != "the first" {
		t.Error("the agent has not got just the resent prompt")
	}
}
