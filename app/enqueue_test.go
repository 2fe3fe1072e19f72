package app_test

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// enqueuer is an inbox on a store in memory that enqueues as a server does.
type enqueuer struct {
	*app.Internal
	t     *testing.T
	store *enqueuingStore
	log   strings.Builder
}

type enqueuingStore struct {
	*memory.Store
	views, updates, enqueues atomic.Int64
	isDown, refuses          atomic.Bool
	losesAnswers             atomic.Bool
	beforeUpdate             func()
	unreadableQueue          string
	commitTime, updateTime   time.Duration
}

func (s *enqueuingStore) Capabilities() storage.Capabilities {
	return storage.Capabilities{Shortcuts: storage.Shortcuts{Enqueue: s.enqueue}}
}

func (s *enqueuingStore) View(ctx context.Context, fn func(storage.Reader) error) error {
	s.views.Add(1)
	if s.isDown.Load() {
		return errors.New("the server is down")
	}
	return s.Store.View(ctx, func(r storage.Reader) error { return fn(readerWithout{r, s.unreadableQueue}) })
}

// readerWithout cannot read the scheduled messages of one queue.
type readerWithout struct {
	storage.Reader
	queue string
}

func (r readerWithout) Scheduled(query storage.ScheduleQuery, visit func(inbox.Scheduled) (bool, error)) error {
	if r.queue != "" && query.Queue == r.queue {
		return errors.New("the queue is damaged")
	}
	return r.Reader.Scheduled(query, visit)
}

func (s *enqueuingStore) Update(ctx context.Context, fn func(storage.Writer) error) error {
	s.updates.Add(1)
	if s.beforeUpdate != nil {
		s.beforeUpdate()
	}
	time.Sleep(s.updateTime) // in a bubble
	return s.Store.Update(ctx, fn)
}

func (s *enqueuingStore) enqueue(ctx context.Context, request storage.EnqueueRequest) (storage.EnqueueOutcome, error) {
	s.enqueues.Add(1)
	if s.refuses.Load() {
		return storage.EnqueueOutcome{Tried: true}, nil
	}
	time.Sleep(s.commitTime) // in a bubble
	done := storage.EnqueueOutcome{Tried: true, Stored: true, At: time.Now().Unix()}
	err := s.Store.Update(ctx, func(w storage.Writer) (err error) {
		for _, m := range request.Messages {
			if done.LastNumber, err = w.Schedule(m); err != nil {
				return err
			}
		}
		return nil
	})
	if s.losesAnswers.Load() {
		done.At, done.LastNumber = 0, 0
	}
	return done, err
}

// withEnqueuer runs test in a bubble, which also fails if the goroutine that numbers messages is left behind.
func withEnqueuer(t *testing.T, o app.Options, test func(e *enqueuer)) {
	synctest.Test(t, func(t *testing.T) {
		e := &enqueuer{t: t, store: &enqueuingStore{Store: memory.New().Open()}}
		o.Store, o.Expressions, o.Payloads, o.Log = e.store, jq.New(), payload.New(), slog.New(slog.NewTextHandler(&e.log, nil))
		var err error
		if e.Internal, err = app.NewInternal(o); err != nil {
			t.Fatal(err)
		}
		defer e.FinishEnqueues()
		test(e)
	})
}

// enqueue enqueues the numbers from first to last, and returns them as payloads.
func (e *enqueuer) enqueue(first, last int) (payloads []string) {
	e.t.Helper()
	for n := first; n <= last; n++ {
		payloads = append(payloads, strconv.Itoa(n))
		if err := e.Enqueue(e.t.Context(), app.Message{Queue: "q", Payload: []byte(strconv.Itoa(n))}); err != nil {
			e.t.Fatal(err)
		}
	}
	return payloads
}

func (e *enqueuer) enqueueTo(queue string) {
	e.t.Helper()
	if err := e.Enqueue(e.t.Context(), app.Message{Queue: queue, Payload: []byte("0")}); err != nil {
		e.t.Fatal(err)
	}
}

func (e *enqueuer) wait(d time.Duration) {
	time.Sleep(d) // in a bubble
	synctest.Wait()
}

func (e *enqueuer) hasItems(want ...string) {
	e.t.Helper()
	var got []string
	err := e.store.Store.View(e.t.Context(), func(r storage.Reader) error {
		return r.Scan(storage.Scan{Queue: "q"}, func(item inbox.Item) (bool, error) {
			got = append(got, string(item.Payload))
			return true, nil
		})
	})
	if err != nil || !slices.Equal(got, want) {
		e.t.Errorf("got the %d items %.100s, with the error %v; want %d", len(got), strings.Join(got, " "), err, len(want))
	}
}

// Rules: LIB-18.3
func TestLaterMessagesFollowAllThatWereEnqueued(t *testing.T) {
	last := app.Message{Queue: "q", Payload: []byte("0")}
	for name, follow := range map[string]func(*enqueuer) error{
		"Publish": func(e *enqueuer) error { return errorOf(e.Publish(e.t.Context(), last)) },
		"Enqueue with a dedupe id": func(e *enqueuer) error {
			return e.Enqueue(e.t.Context(), app.Message{Queue: "q", Payload: last.Payload, Dedupe: "d"})
		},
		"PublishAll": func(e *enqueuer) error {
			draft, _ := e.Prepare(e.t.Context(), last)
			return errorOf(e.PublishAll(e.t.Context(), "q", []app.Draft{draft}))
		},
		"CommitState": func(e *enqueuer) error {
			data := func([]int64) ([]byte, error) { return []byte("{}"), nil }
			return errorOf(e.CommitState(e.t.Context(), app.StateChange{Name: "s", Data: data, Queue: "q", Publish: []app.Message{last}}))
		},
	} {
		for _, losesAnswers := range []bool{false, true} {
			t.Run(name, func(t *testing.T) {
				withEnqueuer(t, app.Options{}, func(e *enqueuer) {
					e.store.losesAnswers.Store(losesAnswers)
					earlier := e.enqueue(1, 2000)
					e.hasItems()
					if err := follow(e); err != nil {
						e.t.Fatal(err)
					}
					e.hasItems(append(earlier, "0")...)
				})
			})
		}
	}
}

// Rules: LIB-18.4
func TestEnqueuedMessagesBecomeItemsWithinASecondAndTheInboxThenSleeps(t *testing.T) {
	keepTwo := func(string) inbox.Retention { return inbox.Retention{MaxItems: 2} }
	withEnqueuer(t, app.Options{Retention: keepTwo}, func(e *enqueuer) {
		e.enqueue(1, 1)
		e.wait(10 * time.Millisecond)
		e.enqueue(2, 3)
		e.hasItems()
		e.wait(900 * time.Millisecond)
		e.hasItems("2", "3")

		views := e.store.views.Load()
		e.wait(time.Hour)
		if more := e.store.views.Load() - views; more != 0 {
			e.t.Errorf("the idle inbox has read the store %d times", more)
		}

		e.enqueue(4, 4)
		e.FinishEnqueues()
		e.hasItems("3", "4")
	})
}

// Rules: LIB-18.4
func TestNumberingTakesNoLockWhileOthersKeepUp(t *testing.T) {
	withEnqueuer(t, app.Options{}, func(e *enqueuer) {
		other, err := app.New(app.Options{Store: e.store.Store, Expressions: jq.New(), Payloads: payload.New()})
		for n := 0; n < 100 && err == nil; n++ {
			e.enqueue(n, n)
			e.wait(50 * time.Millisecond)
			_, err = other.Publish(e.t.Context(), app.Message{Queue: "q", Payload: []byte("0")})
		}
		e.wait(time.Second)
		if n := e.store.updates.Load(); n != 0 || err != nil {
			e.t.Errorf("the inbox has taken the lock %d times; the error is %v", n, err)
		}
	})
}

// waiting returns how many messages await their ids.
func (e *enqueuer) waiting() (count int) {
	e.t.Helper()
	err := e.store.Store.View(e.t.Context(), func(r storage.Reader) error {
		return r.Scheduled(storage.ScheduleQuery{Queue: "q"}, func(inbox.Scheduled) (bool, error) {
			count++
			return true, nil
		})
	})
	if err != nil {
		e.t.Fatal(err)
	}
	return count
}

func (e *enqueuer) awaitsIDs(want int) {
	e.t.Helper()
	if got := e.waiting(); got != want {
		e.t.Errorf("%d messages await their ids; want %d", got, want)
	}
}

// Rules: LIB-18.3, LIB-18.4
func TestNumberingOutlastsAnOutageAndWarnsOnce(t *testing.T) {
	withEnqueuer(t, app.Options{}, func(e *enqueuer) {
		e.enqueue(1, 1)
		e.store.isDown.Store(true)
		e.wait(time.Minute)
		if _, err := e.Publish(e.t.Context(), app.Message{Queue: "q", Payload: []byte("2")}); err == nil {
			e.t.Error("a publish has overtaken the enqueued message")
		}

		e.store.isDown.Store(false)
		e.wait(10 * time.Second)
		e.hasItems("1")
		if n := strings.Count(e.log.String(), "the server is down"); n != 1 {
			e.t.Errorf("want one warning, got %q", e.log.String())
		}
	})
}

// Rules: LIB-18.4
func TestAQueueThatCannotBeNumberedHoldsUpNoOther(t *testing.T) {
	withEnqueuer(t, app.Options{}, func(e *enqueuer) {
		e.store.unreadableQueue = "damaged"
		e.enqueueTo("damaged")
		e.enqueue(1, 2)
		e.wait(time.Second)
		e.hasItems("1", "2")
	})
}

// Rules: LIB-18.4
func TestFinishEnqueuesGivesUpDuringAnOutage(t *testing.T) {
	withEnqueuer(t, app.Options{}, func(e *enqueuer) {
		e.enqueue(1, 1)
		e.store.isDown.Store(true)
		e.FinishEnqueues()
		if !strings.Contains(e.log.String(), "enqueued messages are stored") {
			e.t.Errorf("want a warning, got %q", e.log.String())
		}
	})
}

// Rules: LIB-18.1, LIB-18.6
func TestEnqueuePublishesWhatNeedsTheLock(t *testing.T) {
	withEnqueuer(t, app.Options{}, func(e *enqueuer) {
		if err := e.Enqueue(e.t.Context(), app.Message{Queue: "q", Payload: []byte("{")}); domain.CodeOf(err) != domain.Payload {
			e.t.Errorf("an invalid payload: got %v", err)
		}
		for _, m := range []app.Message{
			{Queue: "q", Payload: []byte("1"), Dedupe: "d"},
			{Queue: "q", Payload: []byte("2"), Dedupe: "d"},
			{Queue: "q", Payload: []byte("3"), DedupeSelector: "."},
			{Queue: "q", Payload: []byte("4"), Release: inbox.When{In: 60}},
			{Queue: "mail:bob", Payload: []byte("5")},
		} {
			if err := e.Enqueue(e.t.Context(), m); err != nil || e.store.enqueues.Load() != 0 {
				e.t.Fatalf("%+v was not published; the error is %v", m, err)
			}
		}
		e.hasItems("1", "3")
	})
}

// Rules: LIB-18.6
func TestEnqueuePublishesWhileTheStoreRefuses(t *testing.T) {
	withEnqueuer(t, app.Options{}, func(e *enqueuer) {
		first := e.enqueue(1, 600)
		e.store.refuses.Store(true)
		e.hasItems(append(first, e.enqueue(601, 700)...)...)
		if refused := e.store.enqueues.Load() - 600; refused != 2 {
			e.t.Errorf("the store was asked in vain %d times in one second", refused)
		}
	})
}
