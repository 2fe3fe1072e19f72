package web

import (
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain/outbox"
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
	inOrder(t, r.get("/outbox"), "web: worker lost (1 prompt)", "tundish outbox run", "hello", "worker lost")
	inOrder(t, r.get("/"), `href="/outbox">a worker died or stalled`)
}

// Rules: OUT-22.3
func TestPageAsksBeforeItUnparksRestoredPrompts(t *testing.T) {
	r := newRig(t)
	r.changedPrompt(func(e *outbox.Entry) { e.Unknown = true })
	r.post("park", "workspace", "web")
	_, question := r.post("resume", "workspace", "web")
	inOrder(t, question+r.get("/outbox"), "they may arrive twice", "web: paused, in doubt")
	if status, text := r.post("resume", "workspace", "web", "sure", "1"); status != http.StatusSeeOther || strings.Contains(r.get("/outbox"), "in doubt") {
		t.Error(status, text)
	}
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
	inOrder(t, page, "Resume it", "run the tests", "Retry", "hello", "Retry")
	if strings.Contains(page, "tundish outbox") {
		t.Errorf("the page repeats its buttons as commands:\n%s", page)
	}

	inOrder(t, r.get("/outbox?status=pending"), "shop: may have arrived (1 prompt)", "tundish outbox dismiss")

	r.changedPrompt(fail)
	r.post("resume", "workspace", "idle")
	inOrder(t, r.get("/outbox"), "web: failed (2 prompts)", "tundish outbox retry --all web")
}
