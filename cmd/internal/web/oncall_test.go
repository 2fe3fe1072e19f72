package web

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/ports/delivery"
	"github.com/tundish-go/tundish/ports/storage"
)

// Rules: WEB-1.8
func TestJobKeepsItsFailuresAfterARetryAndASuccess(t *testing.T) {
	r := newRig(t)
	r.jobWithAttempts(2)
	r.runAndFail(1, "the disk is full")
	r.pull("night", "worker")
	r.clock.at.Add(24 * 60 * 60)
	inOrder(t, r.get("/item?id=1"), "attempt 1 failed in night, run by", ">worker<", "the disk is full", "attempt 2 lost its lease in night", "dead in night")

	r.click(r.get("/item?id=1"), "Deliver again")
	r.runAndFail(1, "the network is down")
	r.pull("night", "worker")
	_, err := r.inbox.Ack(t.Context(), app.Ack{Item: 1, Subscriber: "worker"})
	r.must(err)
	inOrder(t, r.get("/item?id=1"),
		"attempt 1 of round 1 failed", "the disk is full", "attempt 2 of round 1 lost its lease", "attempt 1 of round 2 failed", "the network is down", "acked in night")
}

// Rules: WEB-1.8
func TestLongHistorySaysWhatItLeavesOut(t *testing.T) {
	r := newRig(t)
	r.jobWithAttempts(10)
	for i := range 7 {
		r.runAndFail(1, fmt.Sprint("error ", i+1))
	}
	page := r.get("/item?id=1")
	inOrder(t, page, "error 1", "the history leaves out 2 failures in night", "error 4", "error 7")
	lacks(t, page, "error 2", "error 3")
}

// Rules: WEB-1.9
func TestQueueListsItsNextScheduledMessages(t *testing.T) {
	r := newRig(t)
	for i := range int64(fewRows + 1) {
		_, err := r.inbox.Publish(t.Context(), app.Message{Queue: "later", Payload: fmt.Appendf(nil, `"step %d."`, i), Release: inbox.When{At: noon + 3600 - 60*i}})
		r.must(err)
	}
	page := r.get("/queue?name=later")
	inOrder(t, page, "<h2>Scheduled</h2>", fmt.Sprintf("step %d.", fewRows), "step 1.", "number 2,", ">12:59<", fmt.Sprintf("lists all %d messages", fewRows+1), "tundish unschedule")
	lacks(t, page, "step 0.", "items scheduled")
}

// importPeriodicJobs gives the queue reports a job whose program is running, and one whose run is overdue.
func (r *rig) importPeriodicJobs() {
	r.Helper()
	const job = `{"type":"periodic","queue":"reports","key":%q,"due":%d,"published_at":%d,"seen_at":%d}` + "\n"
	export := `{"type":"header","format":"tundish-export","version":4,"last_item":0}` + "\n" +
		fmt.Sprintf(job, "nightly", noon+2*3600, noon-22*3600, noon-60) + fmt.Sprintf(job, "hourly", noon-3*3600, noon-4*3600, noon-4*3600) +
		`{"type":"end","lines":3}` + "\n"
	_, err := r.page.Inbox.Import(r.Context(), strings.NewReader(export))
	r.must(err)
}

// Rules: WEB-1.9
func TestQueueSaysWhenItsPeriodicJobsRunNext(t *testing.T) {
	r := newRig(t)
	r.importPeriodicJobs()
	page := r.get("/queue?name=reports")
	inOrder(t, page, "hourly", "next run unknown", "No program has published the run", "nightly", "next run", ">14:00<", "last run", "22 hours ago")
	lacks(t, page, "There is no queue")
	lacks(t, r.get("/queue?name=other"), "Scheduled")
}

// answerer is a receiver that returns one result for every prompt.
type answerer struct{ result error }

func (answerer) Kind() string                                   { return "test" }
func (answerer) PeerID(outbox.Entry, time.Time) string          { return "" }
func (a answerer) Deliver(context.Context, delivery.Send) error { return a.result }

// serveOnePrompt accepts a prompt, and runs a worker until that has failed to send it or to report its delivery. Then the
// worker exits cleanly. It returns the path of the prompt's page.
func (r *rig) serveOnePrompt(store storage.Outbox, result error) (path string) {
	r.Helper()
	entry, err := r.prompt.Accept(r.Context(), "shop", "ses", "", "", "run the tests", nil)
	r.must(err)
	box, err := outbox.New(outbox.Options{
		Store: store, Clock: r.clock, Routes: []outbox.Route{{Deliverer: answerer{result}}},
		OnDelivered: func(context.Context, outbox.Entry) error { return errors.New("the table receipts is missing") },
	})
	r.must(err)

	ctx, stop := context.WithCancel(r.Context())
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()
	running.Go(func() { _ = box.Run(ctx, nil, 10*time.Millisecond) })                                   // stop ends it
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(10 * time.Millisecond) { // the worker gives no notice
		status, err := r.prompt.Status(r.Context())
		r.must(err)
		if hasFailed := status.FailedHooks.Count > 0 || status.Entries[outbox.StatusError] > 0; hasFailed && !status.LastLoopAt.IsZero() {
			return "/outbox?id=" + entry.ID
		}
	}
	r.Fatalf("nothing has failed:\n%s", r.get("/outbox"))
	return ""
}

// Rules: WEB-1.10
func TestPagesShowAFailingCallback(t *testing.T) {
	r, store := newSQLiteRig(t)
	inOrder(t, r.get("/outbox"), "--deliver")
	own := r.serveOnePrompt(store, nil)

	page := r.get("/outbox")
	inOrder(t, page, "the table receipts is missing", `href="`+own, "Nothing waits to be sent")
	lacks(t, page, "--deliver")

	page = r.get(own)
	inOrder(t, page, "Its receiver accepted it", "OnDelivered has failed", "the table receipts is missing")
	lacks(t, page, "/do/")
}

// Rules: WEB-1.10, WEB-5.1
func TestOpenPageLearnsOfAFailingCallback(t *testing.T) {
	short.Skip(t)
	r, store := newSQLiteRig(t)
	b := r.open()
	b.visit("/outbox")
	r.serveOnePrompt(store, nil)

	b.See("#troubles", "the table receipts is missing")
	b.ClickOn("Open the oldest prompt")
	b.See("#about", "OnDelivered has failed")
}

// Rules: WEB-1.10, WEB-3.10
func TestRetrySaysAtOnceThatTheWorkerHasExited(t *testing.T) {
	r, store := newSQLiteRig(t)
	own := r.serveOnePrompt(store, outbox.Pointless(errors.New("no such session")))
	const note = "no worker is running"

	inOrder(t, r.get(own), note, "run the tests", "failed", "no such session", "Retry")
	page := r.click(r.get("/outbox"), "Retry")
	inOrder(t, page, "waits to be sent again", note)
	lacks(t, page, "seems to be running")
}

// Rules: WEB-1.10, WEB-5.9
func TestLongPromptsAreWholeOnlyOnTheirOwnPages(t *testing.T) {
	r, _ := newSQLiteRig(t)
	long := strings.Repeat("+ a line of a diff\n", 2000) + "The end."
	accept := func(session int) string {
		entry, err := r.prompt.Accept(t.Context(), "web", fmt.Sprint("ses", session), "", "", long, nil)
		r.must(err)
		return "/outbox?id=" + entry.ID
	}
	own := accept(0)
	for i := range fewRows {
		accept(i + 1)
	}

	list := r.get("/outbox")
	inOrder(t, list, `href="`+own+`">This is only the beginning`)
	if len(list) > 2*len(long) {
		t.Errorf("the list has %d bytes", len(list))
	}

	_, page, header := r.ask(http.MethodGet, own, "")
	inOrder(t, page, "The end.")
	accept(99)
	if status, _, _ := r.ask(http.MethodGet, own, "", func(q *http.Request) { q.Header.Set("If-None-Match", header.Get("ETag")) }); status != http.StatusNotModified {
		t.Errorf("after another prompt has arrived, the page has the status %d", status)
	}
	inOrder(t, r.click(r.click(page, "Delete"), "Delete it"), "was deleted", "The outbox has no prompt")
}
