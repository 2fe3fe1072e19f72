package web

import (
	"context"
	"net/http"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/sqlite"
	"github.com/tundish-go/tundish/app"
	worker "github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/cmd/internal/domain/history"
	"github.com/tundish-go/tundish/cmd/internal/domain/prompts"
	"github.com/tundish-go/tundish/cmd/internal/netprogram"
	"github.com/tundish-go/tundish/cmd/internal/test/servicetest"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/ports/storage"
)

// countingStore counts the prompts that surveys read.
type countingStore struct {
	storage.Store
	heads               atomic.Int64
	hasFixedFingerprint atomic.Bool
}

type countingReader struct {
	storage.OutboxReader
	storage.PromptReader
	store *countingStore
}

func (s *countingStore) ViewOutbox(ctx context.Context, fn func(storage.OutboxReader) error) error {
	return s.Store.ViewOutbox(ctx, func(r storage.OutboxReader) error {
		return fn(countingReader{r, r.(storage.PromptReader), s})
	})
}

func (r countingReader) Entries(query storage.EntryQuery) ([]outbox.Entry, error) {
	entries, err := r.OutboxReader.Entries(query)
	if query.HeadsOnly {
		r.store.heads.Add(int64(len(entries)))
	}
	return entries, err
}

func (r countingReader) Fingerprint(limit int) (string, error) {
	if r.store.hasFixedFingerprint.Load() {
		return "fixed", nil
	}
	return r.PromptReader.Fingerprint(limit)
}

// newSQLiteRig is a rig whose page and outbox are on SQLite, which remembers deliveries and has fingerprints.
func newSQLiteRig(t *testing.T) (*rig, *countingStore) {
	t.Helper()
	file, err := sqlite.Open(t.Context(), filepath.Join(t.TempDir(), "mail.db"), sqlite.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = file.Close() })

	store, now := &countingStore{Store: file}, &clock{}
	now.at.Store(noon)
	r := newRig(t, func(deps *netprogram.WebDeps) {
		deps.Service, deps.Now = servicetest.Open(t, store, now), now.Now
		deps.Outbox, err = worker.New(worker.Options{Store: file, Clock: now})
	})
	r.must(err)
	r.clock, r.prompt = now, r.page.Outbox
	return r, store
}

// Rules: WEB-3.10
func TestLateClickSaysWhetherThePromptWasDelivered(t *testing.T) {
	r, store := newSQLiteRig(t)
	askToDelete := func() string {
		_, err := r.prompt.Accept(t.Context(), "web", "ses", "", "", "hello", nil)
		r.must(err)
		return r.click(r.get("/outbox"), "Delete")
	}

	question := askToDelete()
	r.click(r.click(r.get("/outbox"), "Delete"), "Delete it")
	inOrder(t, r.click(question, "Delete it"), "no delivery of it is on record", `<a href="/outbox">Go back</a>`)

	question = askToDelete()
	box, err := worker.New(worker.Options{Store: store.Store, Clock: r.clock, Routes: []worker.Route{{Deliverer: &turnTaker{received: make(chan string, 1)}}}})
	r.must(err)
	_, err = box.RunOnce(t.Context(), nil)
	r.must(err)
	page := r.click(question, "Delete it")
	inOrder(t, page, "has been delivered")
	lacks(t, page, "or deleted")
}

// Rules: WEB-3.11
func TestLateClickSaysWhatHasBecomeOfTheJob(t *testing.T) {
	r := newRig(t)
	r.jobs(1)
	r.pull("night", "worker")
	question := r.click(r.get("/item?id=1"), "Ack")
	r.fail(1, "")
	inOrder(t, r.click(question, "Mark it as done"), "whose state is now “dead”", `<a href="/item?id=1">Go back</a>`)
}

// Rules: WEB-1.6
func TestPauseEndsWithItsRunner(t *testing.T) {
	r := threeJobs(t)
	_, err := r.inbox.Nack(t.Context(), app.Nack{Items: []int64{2}, Subscriber: "worker"})
	r.must(err)
	record := func(kind history.Kind, queue string) {
		at := time.Unix(r.clock.at.Add(1), 0)
		r.page.Sessions.Records.RecordRunEvent(history.Event{At: at, Kind: kind, Queue: queue, Items: []int64{2}, Until: at.Add(time.Hour)})
	}

	record(history.RunEnded, "todo")
	record(history.RunPaused, "todo")
	record(history.RunEnded, "other")
	inOrder(t, r.get("/item?id=2"), "Its runner pauses")
	record(history.RunEnded, "todo")
	lacks(t, r.get("/item?id=2"), "pauses")
}

// Rules: JOB-7.5
func TestItemWithoutASubscriptionIsNotCalledAJob(t *testing.T) {
	r := newRig(t)
	r.publish("news", "", "1")
	question := r.click(r.get("/item?id=1"), "Delete this item")
	inOrder(t, question, "Item 1 of news", "will be deleted for good")
	inOrder(t, r.click(question, "Delete the item"), "Item 1 of news", "was deleted.")
}

// Rules: WEB-1.7
func TestPromptSaysWhichEarlierOneHoldsItBack(t *testing.T) {
	r := newRig(t)
	r.stopped("web", "ses", "the first")
	r.changedPrompt(func(*outbox.Entry) {})
	inOrder(t, r.get("/outbox"), "hello", "earlier prompt "+prompts.ShortID(r.prompts[0]), "unless its worker lets it overtake")
}

// Rules: WEB-3.3
func TestWaitingOrPausedPromptCanBeDeleted(t *testing.T) {
	r := newRig(t)
	for _, workspace := range []string{"other", "web"} {
		r.changedPrompt(func(*outbox.Entry) {})
		r.post("park", "workspace", workspace)
		inOrder(t, r.click(r.click(r.get("/outbox"), "Delete"), "Delete it"), "was deleted.", "Nothing waits")
	}
}

// Rules: WEB-5.8
func TestUnchangedPageIsNotSentAgain(t *testing.T) {
	r := newRig(t)
	r.changedPrompt(func(*outbox.Entry) {})
	_, _, header := r.ask(http.MethodGet, "/outbox", "")
	askAgain := func() (int, string, http.Header) {
		return r.ask(http.MethodGet, "/outbox", "", func(q *http.Request) { q.Header.Set("If-None-Match", header.Get("ETag")) })
	}

	if status, text, _ := askAgain(); status != http.StatusNotModified {
		t.Errorf("an unchanged page has the status %d:\n%s", status, text)
	}
	r.stopped("web", "ses", "the second")
	_, text, _ := askAgain()
	inOrder(t, text, "the second")
}

// Rules: WEB-5.8
func TestOpenPageDownloadsOnlyChanges(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	r.changedPrompt(func(*outbox.Entry) {})
	b := r.openSteered("/outbox")
	b.showChanges()
	b.Script(`const working = fetch; window.statuses = []
		window.fetch = (to, options) => working(to, options).then(answer => (statuses.push(answer.status), answer)); 0`)

	b.showChanges()
	b.wantNow("document.querySelectorAll('.prompt').length === 1 && !document.title.includes('offline')")
	r.changedPrompt(func(*outbox.Entry) {})
	b.showChanges()
	b.wantNow("document.querySelectorAll('.prompt').length === 2 && statuses.join() === '304,200'")
}
