package storage_test

import (
	"bytes"
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/porttest"
	"github.com/tundish-go/tundish/ports/storage"
)

// smallest is a store that leaves out all that the package's overview allows.
type smallest struct {
	storage.NoOutbox
	base storage.Store
}

func (s smallest) View(ctx context.Context, fn func(storage.Reader) error) error {
	return s.base.View(ctx, func(r storage.Reader) error { return fn(smallestReader{r}) })
}

func (s smallest) Update(ctx context.Context, fn func(storage.Writer) error) error {
	return s.base.Update(ctx, func(w storage.Writer) error { return fn(smallestWriter{w}) })
}

func (s smallest) Check(ctx context.Context) ([]string, error) { return s.base.Check(ctx) }
func (s smallest) Close() error                                { return s.base.Close() }

type smallestReader struct{ storage.Reader }

func (smallestReader) Version() (any, error) { return nil, nil }
func (smallestReader) Lines() storage.Lines  { return nil }

type smallestWriter struct{ storage.Writer }

func (smallestWriter) Version() (any, error) { return nil, nil }
func (smallestWriter) Lines() storage.Lines  { return nil }
func (smallestWriter) CreateLines() error {
	return &domain.Error{Code: domain.Unsupported, Text: "this store cannot order jobs by key"}
}

// opener is a porttest.Place.
type opener func() storage.Store

func (open opener) Open(testing.TB) storage.Store { return open() }

func TestSmallestStorePassesTheSuite(t *testing.T) {
	subject := func(testing.TB) porttest.Place {
		db := memory.New()
		return opener(func() storage.Store { return smallest{base: db.Open()} })
	}
	oracle := func(testing.TB) porttest.Place {
		db := memory.New()
		return opener(func() storage.Store { return db.Open() })
	}
	porttest.Run(t, subject, oracle)
}

func smallestInbox(t *testing.T) *tundish.Inbox {
	t.Helper()
	chosen, err := app.New(app.Options{Store: smallest{base: memory.New().Open()}, Expressions: jq.New(), Payloads: payload.New()})
	if err != nil {
		t.Fatal(err)
	}
	return &tundish.Inbox{Inbox: chosen}
}

func TestInboxWorksWithoutAnOutbox(t *testing.T) {
	in := smallestInbox(t)
	published, err := in.Publish(t.Context(), tundish.Message{Queue: "orders", Payload: []byte(`"tea"`)})
	if err != nil {
		t.Fatal(err)
	}

	ctx, stop := context.WithTimeout(t.Context(), time.Minute)
	defer stop()
	err = in.Consume(ctx, tundish.Consumer{Subscription: "shipping", Queue: "orders"}, func(context.Context, tundish.Delivery) error {
		stop()
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if job, err := in.Job(t.Context(), published.ID); err != nil || job.State("shipping") != tundish.JobDone {
		t.Errorf("the job is %+v: %v", job, err)
	}

	var lines bytes.Buffer
	if exported, err := in.Export(t.Context(), app.Export{}, &lines); err != nil || exported.Items != 1 || !strings.Contains(lines.String(), "tea") {
		t.Errorf("exported %+v as %s: %v", exported, &lines, err)
	}
	if overview, err := in.Overview(t.Context()); err != nil || len(overview.Subscriptions) != 1 || overview.Stopped != 0 {
		t.Errorf("the overview is %+v: %v", overview, err)
	}
	if findings, err := in.Check(t.Context()); err != nil || len(findings) != 0 {
		t.Errorf("the check found %q: %v", findings, err)
	}
}

// Rules: LIB-11.2
func TestSmallestStoreFindsTheNewestJob(t *testing.T) {
	in := smallestInbox(t)
	for _, message := range []tundish.Message{
		{Queue: "q", Key: new("k"), Payload: []byte(`"older"`), Release: tundish.After(time.Hour)},
		{Queue: "q", Key: new("k"), Payload: []byte(`"newer"`)},
	} {
		if _, err := in.Publish(t.Context(), message); err != nil {
			t.Fatal(err)
		}
	}
	if job, err := in.JobByKey(t.Context(), "q", "k"); err != nil || string(job.Payload) != `"newer"` {
		t.Errorf("the job has the payload %s: %v", job.Payload, err)
	}
}

// Rules: KEY-4.5
func TestSmallestStoreRefusesOrderByKey(t *testing.T) {
	ordered := inbox.Rules{Queue: "q", Share: inbox.One, Consume: inbox.OnAck, OrderByKey: true}
	_, err := smallestInbox(t).Subscribe(t.Context(), app.Subscribe{Name: "s", Subscriber: "w", Rules: &ordered})
	if domain.CodeOf(err) != domain.Unsupported {
		t.Errorf("Subscribe returned %v, want the code Unsupported", err)
	}
}

func TestPromptIsRefusedWithoutAnOutbox(t *testing.T) {
	out, err := smallestInbox(t).Outbox(outbox.Options{})
	if err != nil {
		t.Fatal(err)
	}

	_, err = out.Accept(t.Context(), "web", "ses_1", "ann", "", "run the tests", nil)
	if !errors.Is(err, storage.ErrNoOutbox) || domain.CodeOf(err) != domain.Unsupported || !strings.Contains(err.Error(), "the store has no outbox") {
		t.Errorf("Accept returned %v", err)
	}
	if entries, err := out.List(t.Context(), "web", "ses_1"); err != nil || len(entries) != 0 {
		t.Errorf("List returned %v: %v", entries, err)
	}
}

func TestNoOutboxRefusesEachWrite(t *testing.T) {
	calls := callsOf[storage.Outbox](t.Context(), storage.NoOutbox{})
	delete(calls, "ViewOutbox")
	delete(calls, "HookRoutes")
	for name, call := range calls {
		if err := call(); !errors.Is(err, storage.ErrNoOutbox) {
			t.Errorf("%s returned %v", name, err)
		}
	}
}
