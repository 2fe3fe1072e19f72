//go:build unix

package outbox_test

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	deliverhttp "github.com/tundish-go/tundish/adapters/deliver_http"
	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/adapters/sqlite"
	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/ports/delivery"
	"github.com/tundish-go/tundish/ports/storage"
)

// onEachStore runs a test on each kind of store. All stores that connect returns share one new database.
func onEachStore(t *testing.T, test func(t *testing.T, connect func() storage.Outbox)) {
	t.Run("memory", func(t *testing.T) {
		database := memory.New()
		test(t, func() storage.Outbox { return database.Open() })
	})
	t.Run("sqlite", func(t *testing.T) {
		short.Skip(t)
		t.Parallel()
		path := filepath.Join(t.TempDir(), "t.db")
		test(t, func() storage.Outbox {
			store := must(sqlite.Open(t.Context(), path, sqlite.Options{}))
			t.Cleanup(func() { _ = store.Close() })
			return store
		})
	})
	t.Run("postgres", func(t *testing.T) {
		short.Skip(t)
		t.Parallel()
		address := pgtest.Shared(t).Address(newSchema())
		test(t, func() storage.Outbox { return open(t, address) })
	})
}

// steppedClock stands still until the test advances it, so that a slow machine changes no backoff.
type steppedClock struct{ offset atomic.Int64 }

func (c *steppedClock) Now() time.Time          { return time.Unix(1_800_000_000, 0).Add(c.Elapsed()) }
func (c *steppedClock) Elapsed() time.Duration  { return time.Duration(c.offset.Load()) }
func (c *steppedClock) advance(d time.Duration) { c.offset.Add(int64(d)) }

// health is how the receiver treats a session's prompts.
type health int

const (
	isUp health = iota
	refusesConnections
	answers503
)

// flakyReceiver is an HTTP receiver whose sessions have outages of their own.
type flakyReceiver struct {
	*deliverhttp.Deliverer
	refusing *deliverhttp.Deliverer

	mu       sync.Mutex // guards the maps, whose keys are sessions
	health   map[string]health
	sends    map[string]int
	received map[string][]string
}

func newFlakyReceiver(t *testing.T) *flakyReceiver {
	r := &flakyReceiver{health: map[string]health{}, sends: map[string]int{}, received: map[string][]string{}}
	server := httptest.NewServer(r)
	t.Cleanup(server.Close)
	r.Deliverer = must(deliverhttp.New(server.URL, deliverhttp.Options{}))
	r.refusing = must(deliverhttp.New(refusingURL(t), deliverhttp.Options{}))
	return r
}

// refusingURL returns the address of a port that the test has bound, so that nobody else can listen on it.
func refusingURL(t *testing.T) string {
	socket := must(syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0))
	t.Cleanup(func() { _ = syscall.Close(socket) })
	must(0, syscall.Bind(socket, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}))
	return fmt.Sprint("http://127.0.0.1:", must(syscall.Getsockname(socket)).(*syscall.SockaddrInet4).Port)
}

func (r *flakyReceiver) Deliver(ctx context.Context, send delivery.Send) error {
	r.mu.Lock()
	r.sends[send.Entry.SessionID]++
	refuses := r.health[send.Entry.SessionID] == refusesConnections
	r.mu.Unlock()

	if refuses {
		return r.refusing.Deliver(ctx, send)
	}
	return r.Deliverer.Deliver(ctx, send)
}

func (r *flakyReceiver) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	var prompt outbox.Entry
	must(0, json.NewDecoder(request.Body).Decode(&prompt))

	r.mu.Lock()
	defer r.mu.Unlock()
	if r.health[prompt.SessionID] == answers503 {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	r.received[prompt.SessionID] = append(r.received[prompt.SessionID], prompt.Text)
}

func (r *flakyReceiver) setHealth(session string, h health) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.health[session] = h
}

func (r *flakyReceiver) record(session string) (sends int, received []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.sends[session], slices.Clone(r.received[session])
}

// steadySession shares the workspace of the other chats, but never has an outage.
const steadySession = "steady"

// chats is one workspace with several chats and workers, all with the default settings.
type chats struct {
	*testing.T
	random   *rand.Rand
	clock    *steppedClock
	receiver *flakyReceiver
	client   *outbox.Service
	workers  []*outbox.Service
	sessions []string
	written  map[string][]string // by session
}

func newChats(t *testing.T, seed uint64, connect func() storage.Outbox) *chats {
	c := &chats{
		T: t, random: rand.New(rand.NewPCG(seed, 0)), clock: &steppedClock{}, receiver: newFlakyReceiver(t),
		sessions: []string{"ann", "bob", "cat", "dan"}, written: map[string][]string{},
	}
	c.client = must(outbox.New(outbox.Options{Store: connect(), Clock: c.clock}))
	for n := range 3 {
		c.workers = append(c.workers, must(outbox.New(outbox.Options{
			Store: connect(), Clock: c.clock, Owner: fmt.Sprint("worker ", n), Routes: []outbox.Route{{Deliverer: c.receiver}},
		})))
	}
	return c
}

func (c *chats) write(session string) {
	text := fmt.Sprint(len(c.written[session]) + 1)
	must(c.client.Accept(c.Context(), "w", session, "", "", text, nil))
	c.written[session] = append(c.written[session], text)
}

// tick lets time pass and the workers race for the lanes. A new prompt for the steady session must arrive at once.
func (c *chats) tick(pause time.Duration) {
	c.clock.advance(pause)
	c.write(steadySession)

	var wg sync.WaitGroup
	for _, worker := range c.workers {
		wg.Go(func() {
			if _, err := worker.RunOnce(c.Context(), nil); err != nil {
				c.Error(err)
			}
		})
	}
	wg.Wait()
	c.checkReceivedAll(steadySession)
}

// tickUntilNonePending ticks with the longest backoff, so that each lane has something due every time.
func (c *chats) tickUntilNonePending() {
	for range 50 {
		if must(c.client.Status(c.Context())).Entries[outbox.StatusPending] == 0 {
			return
		}
		c.tick(2 * time.Minute)
	}
	c.Fatalf("prompts are still pending: %+v", must(c.client.List(c.Context(), "w", "")))
}

func (c *chats) checkReceivedAll(session string) {
	c.Helper()
	if _, received := c.receiver.record(session); !slices.Equal(received, c.written[session]) {
		c.Fatalf("%s received %v, want %v", session, received, c.written[session])
	}
}

// recoverAndCheck ends all outages, and checks that each chat then has all of its prompts, in order and once.
func (c *chats) recoverAndCheck() {
	c.Helper()
	for _, session := range c.sessions {
		c.receiver.setHealth(session, isUp)
	}
	c.tickUntilNonePending()
	for _, session := range c.sessions {
		c.checkReceivedAll(session)
	}
}

// sufferShortOutages lasts less than the 33 minutes after which a prompt is given up.
func (c *chats) sufferShortOutages() {
	for range 24 { // fewer prompts than a session can hold
		for _, session := range c.sessions {
			if c.random.IntN(3) == 0 {
				c.receiver.setHealth(session, health(c.random.IntN(3)))
			}
			if c.random.IntN(2) == 0 {
				c.write(session)
			}
		}
		if c.random.IntN(8) == 0 {
			must(c.client.SweepWorkspace(c.Context(), "w"))
		}
		c.tick(time.Duration(c.random.IntN(30)) * time.Second)
	}
}

// sufferLongOutage lasts until all prompts are given up, and returns their number.
func (c *chats) sufferLongOutage() (givenUp int) {
	const triesOfFirst = 20
	wantSends := map[string]int{}
	for _, session := range c.sessions {
		c.receiver.setHealth(session, refusesConnections+health(c.random.IntN(2)))
		sendsSoFar, _ := c.receiver.record(session)
		c.write(session)
		wantSends[session] = sendsSoFar + triesOfFirst
	}

	const heldBack = 10
	for range heldBack {
		c.tick(time.Duration(c.random.IntN(120)) * time.Second)
		session := c.sessions[c.random.IntN(len(c.sessions))]
		c.write(session)
		wantSends[session]++
	}
	c.tickUntilNonePending()

	for session, want := range wantSends {
		if sends, _ := c.receiver.record(session); sends != want {
			c.Errorf("%s had %d sends, want %d: one for each prompt that was held back", session, sends, want)
		}
	}
	return len(c.sessions) + heldBack
}

// Rules: OUT-2.4, OUT-2.5, OUT-2.6, OUT-8.4
func TestChatsKeepTheirOrderThroughRandomOutages(t *testing.T) {
	for seed := range uint64(2) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			onEachStore(t, func(t *testing.T, connect func() storage.Outbox) {
				c := newChats(t, seed, connect)
				c.sufferShortOutages()
				c.recoverAndCheck()

				givenUp := c.sufferLongOutage()
				if retried, _, err := c.client.RetryFailed(t.Context(), "w"); retried != givenUp || err != nil {
					t.Fatalf("retried %d of %d prompts: %v", retried, givenUp, err)
				}
				c.tick(0) // the retry came too early
				c.recoverAndCheck()
			})
		})
	}
}
