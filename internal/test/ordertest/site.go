// Package ordertest has the tests of order by key that run on each store, through the use cases. The tests of the
// PostgreSQL adapter call it too.
package ordertest

import (
	"bytes"
	"io"
	"log/slog"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// NewStore opens a store on a new, empty database, and closes it when the test ends.
type NewStore func(*testing.T) storage.Store

// clock moves only when a test moves it. No time elapses, so a slow machine ends no scan.
type clock struct{ now atomic.Int64 }

func (c *clock) Now() time.Time       { return time.Unix(c.now.Load(), 0) }
func (*clock) Elapsed() time.Duration { return 0 }

// site is an inbox whose subscription "s" reads the queue "q". Pulls use the subscriber "script".
type site struct {
	*app.Internal
	t      *testing.T
	store  storage.Store
	clock  *clock
	limits inbox.Retention
	filter string
}

func newSite(t *testing.T, store storage.Store) *site {
	s := &site{t: t, clock: &clock{}}
	s.clock.now.Store(100_000)
	s.open(store)
	return s
}

func (s *site) open(store storage.Store) {
	in, err := app.NewInternal(app.Options{
		Store: store, Clock: s.clock, Expressions: jq.New(), Payloads: payload.New(), Log: slog.New(slog.DiscardHandler),
		Retention: func(string) inbox.Retention { return s.limits },
	})
	s.must(nil, err)
	s.Internal, s.store = in, store
}

// must ends the test if a call with one result has failed.
func (s *site) must(_ any, err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *site) request(isOrdered bool) app.Subscribe {
	rules := inbox.DefaultRules("q")
	rules.Share, rules.Consume, rules.Lease, rules.Filter, rules.OrderByKey = inbox.One, inbox.OnAck, 600, s.filter, isOrdered
	return app.Subscribe{Name: "s", Subscriber: "script", Rules: &rules}
}

func (s *site) subscribe(isOrdered bool) {
	s.t.Helper()
	s.must(s.Subscribe(s.t.Context(), s.request(isOrdered)))
}

// publish stores a job for each letter, which is its key. Unless lifetime is 0, they expire after so many seconds.
func (s *site) publish(keys string, lifetime int64) {
	s.t.Helper()
	var drafts []app.Draft
	for _, key := range keys {
		draft, err := s.Prepare(s.t.Context(), app.Message{Queue: "q", Key: new(string(key)), Payload: []byte("true"), Expires: inbox.When{In: lifetime}})
		s.must(nil, err)
		drafts = append(drafts, draft)
	}
	for batch := range slices.Chunk(drafts, 500) {
		s.must(s.PublishAll(s.t.Context(), "q", batch))
	}
}

func (s *site) pull(limit int64) (items []int64) {
	s.t.Helper()
	whole := func(item inbox.Item) { items = append(items, item.ID) }
	s.must(s.Pull(s.t.Context(), app.Pull{Subscription: "s", Subscriber: "script", Limit: limit, Whole: whole}, io.Discard))
	return items
}

// wantPull checks what a pull of up to three jobs gets.
func (s *site) wantPull(want ...int64) {
	s.t.Helper()
	if got := s.pull(3); !slices.Equal(got, want) {
		s.t.Fatalf("a pull got %v, want %v", got, want)
	}
}

func (s *site) ack(items ...int64) {
	s.t.Helper()
	s.must(s.AckMany(s.t.Context(), app.AckMany{Items: items, Subscriber: "script"}))
}

func (s *site) wantIntact() {
	s.t.Helper()
	if findings, err := s.Check(s.t.Context()); err != nil || len(findings) > 0 {
		s.t.Fatalf("check: %q, %v", findings, err)
	}
}

// moveTo exports the inbox, and goes on with its import into another store.
func (s *site) moveTo(store storage.Store) {
	s.t.Helper()
	var export bytes.Buffer
	s.must(s.Export(s.t.Context(), app.Export{}, &export))
	s.open(store)
	s.must(s.Import(s.t.Context(), bytes.NewReader(export.Bytes())))
}
