package librarytest

import (
	"bytes"
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/adapters/postgres"
	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/address"
	"github.com/tundish-go/tundish/internal/sqlite"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/ports/storage"
)

// ownStore stands for a user's store with only the required ports. It passes on no context, so nothing reveals
// the store inside it.
type ownStore struct{ storage.Store }

//nolint:contextcheck // dropping the context is the point
func (s ownStore) View(_ context.Context, fn func(storage.Reader) error) error {
	return s.Store.View(context.Background(), func(r storage.Reader) error { return fn(struct{ storage.Reader }{r}) })
}

//nolint:contextcheck // as in View
func (s ownStore) Update(_ context.Context, fn func(storage.Writer) error) error {
	return s.Store.Update(context.Background(), func(w storage.Writer) error { return fn(struct{ storage.Writer }{w}) })
}

// shadowed reads a second store before and after each View of the first, as a wrapper does during a migration.
type shadowed struct {
	storage.Store
	shadow storage.Store
}

func (s shadowed) View(ctx context.Context, fn func(storage.Reader) error) error {
	readShadow := func() error { return s.shadow.View(ctx, func(storage.Reader) error { return nil }) }
	return errors.Join(readShadow(), s.Store.View(ctx, fn), readShadow())
}

// standingClock moves only if a test sets it.
type standingClock struct{ second int64 }

func (c *standingClock) Now() time.Time       { return time.Unix(c.second, 0) }
func (*standingClock) Elapsed() time.Duration { return 0 }

func choose(o app.Options) *tundish.Inbox {
	o.Expressions, o.Payloads = jq.New(), payload.New()
	return &tundish.Inbox{Inbox: must(app.New(o))}
}

func isUnsupported(t *testing.T, err error, remedy string) {
	t.Helper()
	if domain.CodeOf(err) != domain.Unsupported || !strings.Contains(err.Error(), remedy) {
		t.Errorf("got the error %v, want code Unsupported and %q", err, remedy)
	}
}

// Rules: LIB-11.2, LIB-11.4
func TestJobByKeyComparesTimesOnlyOnAnOwnStore(t *testing.T) {
	const start = 1_800_000_000
	atOnce, delayed, fixed := inbox.When{}, inbox.When{In: 3600}, inbox.When{At: start + 3600}
	for _, row := range []struct {
		name          string
		first, second inbox.When
		pause         int64 // seconds between the two
		onOwnStore    string
	}{
		{"an item after a delayed message", delayed, atOnce, 1, "2"},
		{"an item after a message for a fixed time", fixed, atOnce, 1, "2"},
		{"an item in the second of a delayed message", delayed, atOnce, 0, "2"},
		{"a delayed message after an item", atOnce, delayed, 1, "2"},
		{"a message for a fixed time after an item", atOnce, fixed, 1, "2"},
		{"a delayed message in the second of an item", atOnce, delayed, 0, "1"},
		{"two scheduled messages", delayed, fixed, 0, "2"},
	} {
		newest := func(store storage.Store) string {
			clock := &standingClock{start}
			box := choose(app.Options{Store: store, Clock: clock})
			must(box.Publish(t.Context(), app.Message{Queue: "q", Key: new("k"), Payload: []byte("1"), Release: row.first}))
			clock.second += row.pause
			must(box.Publish(t.Context(), app.Message{Queue: "q", Key: new("k"), Payload: []byte("2"), Release: row.second}))
			return string(must(box.JobByKey(t.Context(), "q", "k")).Payload)
		}
		equal(t, row.name+", on an own store", newest(ownStore{memory.New().Open()}), row.onOwnStore)
		equal(t, row.name+", beside one of ours", newest(shadowed{ownStore{memory.New().Open()}, memory.New().Open()}), row.onOwnStore)
		equal(t, row.name+", through a wrapper", newest(wrapper{memory.New().Open()}), "2")
	}
}

// Rules: LIB-11.4
func TestJobByKeyOnAnOwnStoreFindsAMessageThatABatchHasScheduled(t *testing.T) {
	const start = 1_800_000_000
	clock := &standingClock{start}
	box := choose(app.Options{Store: ownStore{memory.New().Open()}, Clock: clock})
	must(box.Publish(t.Context(), app.Message{Queue: "q", Key: new("k"), Payload: []byte("1")}))

	clock.second++
	later := app.Message{Queue: "q", Key: new("k"), Payload: []byte("2"), Release: inbox.When{At: start + 3600}}
	drafts := []app.Draft{must(box.Prepare(t.Context(), later)), must(box.Prepare(t.Context(), message("q", "3")))}
	must(box.PublishAll(t.Context(), "q", drafts))

	equal(t, "the newest job", string(must(box.JobByKey(t.Context(), "q", "k")).Payload), "2")
}

// Rules: CARE-4.4
func TestWrapperThatHidesMaintenanceStillErases(t *testing.T) {
	ctx, path := t.Context(), filepath.Join(t.TempDir(), "t.db")
	store := must(sqlite.Open(ctx, path, sqlite.Options{}))
	defer store.Close()
	box := choose(app.Options{Store: shadowed{store, memory.New().Open()}})
	isOnDisk := func(text string) bool {
		log, _ := os.ReadFile(path + "-wal") // there may be none
		return bytes.Contains(append(must(os.ReadFile(path)), log...), []byte(text))
	}

	must(box.Publish(ctx, message("q", `"secret payload"`)))
	equal(t, "the payload is on disk", isOnDisk("secret payload"), true)
	must(box.Purge(ctx, app.Purge{Queue: "q"}))
	equal(t, "the purged payload is on disk", isOnDisk("secret payload"), false)

	must(box.Subscribe(ctx, app.Subscribe{Name: "s", Subscriber: "w", Rules: &inbox.Rules{Queue: "q", Filter: `.key == "secret filter"`}}))
	must(box.Delete(ctx, "s"))
	equal(t, "the deleted filter is on disk", isOnDisk("secret filter"), false)

	_, err := box.Backup(ctx, path+".copy", false)
	isUnsupported(t, err, "storage.Maintenance")
	_, err = box.Export(ctx, app.Export{}, io.Discard)
	isUnsupported(t, err, "storage.Archive")
	_, err = box.Outbox(outbox.Options{})
	isUnsupported(t, err, "storage.Outbox")
}

// Rules: LIB-5.4
func TestStoreWithoutStatesWarnsOnceOfALoss(t *testing.T) {
	for _, row := range []struct {
		store    storage.Store
		warnings int
	}{{ownStore{memory.New().Open()}, 1}, {memory.New().Open(), 0}} {
		var log bytes.Buffer
		box := choose(app.Options{Store: row.store, Log: slog.New(slog.NewTextHandler(&log, nil))})
		for range 2 {
			must(box.Publish(t.Context(), message("q", "1")))
		}
		equal(t, "the log before any loss", log.String(), "")

		ctx, stop := context.WithCancel(t.Context())
		check(box.Consume(ctx, tundish.Consumer{Subscription: "s", Queue: "q", Workers: 1}, func(_ context.Context, d tundish.Delivery) error {
			if d.ID == 2 {
				stop()
			}
			return tundish.Park(io.ErrUnexpectedEOF)
		}))
		stop()
		equal(t, fmt.Sprintf("warnings of %T", row.store), strings.Count(log.String(), "storage.StateWriter"), row.warnings)
	}
}

// Rules: LIB-5.3
func TestInboxOfAChosenStoreHasTheMethodsOfAnOpenedOne(t *testing.T) {
	ctx, store, clock := t.Context(), memory.New().Open(), &standingClock{1_000_000_000}
	box := choose(app.Options{Store: store, Clock: clock})

	must(box.Publish(ctx, tundish.Message{Queue: "q", Key: new("k"), Payload: []byte("1")}))
	equal(t, "cancelled jobs", must(box.Cancel(ctx, "q", "k")), 1)

	var askedAbout int64
	check(box.PublishEvery(ctx, "q", "never", func(after time.Time) time.Time {
		askedAbout = after.Unix()
		return time.Time{}
	}))
	equal(t, "the time of a periodic job", askedAbout, clock.second)

	must(must(box.Outbox(outbox.Options{})).Accept(ctx, "w", "s", "ann", "", "run the tests", nil))
	_, err := box.PublishSQLTx(ctx, nil, message("q", "1"))
	isUnsupported(t, err, "*postgres.Store")

	check(box.Close())
	check(store.ViewOutbox(ctx, func(r storage.OutboxReader) error {
		equal(t, "prompts in the store, which is still open", len(must(r.Entries(storage.EntryQuery{}))), 1)
		return nil
	}))
}

// Rules: LIB-5.3
func TestInboxOfAChosenServerPublishesInATransaction(t *testing.T) {
	short.Skip(t)
	database := pgtest.Shared(t).Address(rand.Text())
	store := must(postgres.Open(database))
	defer store.Close()
	_, server := address.Schema(database)
	db := must(sql.Open("pgx", server))
	defer db.Close()
	box := choose(app.Options{Store: store})

	tx := must(db.BeginTx(t.Context(), nil))
	must(box.PublishSQLTx(t.Context(), tx, tundish.Message{Queue: "q", Key: new("k"), Payload: []byte("1")}))
	check(tx.Commit())
	equal(t, "the job", string(must(box.JobByKey(t.Context(), "q", "k")).Payload), "1")
}
