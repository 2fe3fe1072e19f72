package librarytest

import (
	"crypto/rand"
	"fmt"
	"io"
	mathrand "math/rand/v2"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/short"
)

// Rules: LIB-18.4, LIB-18.6
func TestEnqueuedMessagesAreItemsAfterClose(t *testing.T) {
	onBoth(t, func(t *testing.T, database string) {
		box := must(tundish.Open(t.Context(), tundish.Options{Database: database, NoConfig: true}))
		want := []string{"1", "2", "3"}
		for _, payload := range want {
			check(box.Enqueue(t.Context(), message("q", payload)))
		}
		check(box.Close())
		equal(t, "items", payloads(t, open(t, database), app.List{Queue: "q"}), want)
	})
}

// The programs of package metamorphic set the clock, so Enqueue only publishes there (LIB-18.6). These use the server's
// clock, and ask only what does not depend on when a message gets its id.
// Rules: LIB-18.1, LIB-18.3, LIB-18.5, LIB-11.2
func TestProgramsThatEnqueueAgreeOnAFileAndAServer(t *testing.T) {
	short.Skip(t)
	server := pgtest.Shared(t)
	for seed := range uint64(size(3, 30)) {
		schema := rand.Text()
		got := runEnqueueProgram(t, server.Address(schema), seed)
		equal(t, fmt.Sprint("seed ", seed), got, runEnqueueProgram(t, filepath.Join(t.TempDir(), "t.db"), seed))
		if server.Query(t, fmt.Sprintf("SELECT is_called::text FROM %q.caller_number", schema)) != "true" {
			t.Errorf("seed %d: every Enqueue has published", seed)
		}
	}
}

// runEnqueueProgram makes random calls on one queue, and returns what they have answered.
func runEnqueueProgram(t *testing.T, database string, seed uint64) (answers []string) {
	ctx, box, random := t.Context(), open(t, database), mathrand.New(mathrand.NewPCG(seed, 0))
	say := func(parts ...any) { answers = append(answers, fmt.Sprintln(parts...)) }
	onlyNew := inbox.DefaultRules("q")
	onlyNew.Start = inbox.StartNew
	var subscribers []string
	subscribe := func() {
		subscribers = append(subscribers, fmt.Sprint("w", len(subscribers)))
		must(box.Subscribe(ctx, app.Subscribe{Name: "s", Subscriber: subscribers[len(subscribers)-1], Rules: &onlyNew}))
	}
	subscribe()

	for n := range 200 {
		key, subscriber := strconv.Itoa(random.IntN(4)), subscribers[random.IntN(len(subscribers))]
		m := message("q", strconv.Itoa(n))
		m.Key = &key
		switch random.IntN(24) {
		case 0:
			must(box.Publish(ctx, m))
		case 1:
			m.Dedupe = key
			check(box.Enqueue(ctx, m))
		case 2:
			m.Release = tundish.After(24 * time.Hour)
			check(box.Enqueue(ctx, m))
		case 3, 4, 5:
			job, err := box.JobByKey(ctx, "q", key)
			say("job", key, string(job.Payload), domain.CodeOf(err))
		case 6:
			say("cancel", key, must(box.Cancel(ctx, "q", key)))
		case 7, 8:
			received := func(item inbox.Item) { say("pull", subscriber, *item.Key, string(item.Payload)) }
			must(box.Pull(ctx, app.Pull{Subscription: "s", Subscriber: subscriber, Whole: received}, io.Discard))
		case 9:
			subscribe()
		case 10:
			must(box.Seek(ctx, app.Seek{Subscription: "s", Subscriber: subscriber, To: inbox.Place{New: true}}))
		case 11:
			plan := must(app.InternalOf(box.Inbox).PlanPurge(ctx, app.Purge{Queue: "q"}))
			say("purge", plan, must(box.Purge(ctx, app.Purge{Queue: "q"})))
		default:
			check(box.Enqueue(ctx, m))
		}
	}
	return answers
}
