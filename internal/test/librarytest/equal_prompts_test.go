package librarytest

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app/outbox"
	rules "github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/ports/storage"
)

// manualClock advances by a millisecond at each reading, so that no two events have the same time.
type manualClock struct {
	start   time.Time
	elapsed atomic.Int64
}

func (c *manualClock) Now() time.Time { return c.start.Add(c.Elapsed()) }
func (c *manualClock) Elapsed() time.Duration {
	return time.Duration(c.elapsed.Add(int64(time.Millisecond)))
}

var errKilled = errors.New("killed")

// mortalStore stores nothing once its worker has been killed.
type mortalStore struct {
	storage.Outbox
	killed bool
}

func (s *mortalStore) UpdateLane(ctx context.Context, lane rules.Lane, fn func(storage.LaneWriter) error) error {
	if s.killed {
		return errKilled
	}
	return s.Outbox.UpdateLane(ctx, lane, fn)
}

type arrival struct {
	id, text  string
	at        time.Time
	forgotten bool // a restore has removed the record of the send
}

// chat is one session, with a worker, and an agent whose verifier compares texts.
type chat struct {
	t          *testing.T
	order      outbox.Order
	clock      manualClock
	store      mortalStore
	service    *outbox.Service
	transcript []arrival
	silent     bool // the verifier has no answer
}

func (c *chat) startWorker(store storage.Outbox) {
	c.store = mortalStore{Outbox: store}
	c.service = must(outbox.New(outbox.Options{
		Store: &c.store, Clock: &c.clock, Routes: []outbox.Route{{Order: c.order}}, OnChange: c.checkRemoval,
		Config: outbox.Config{MaxVerifyAttempts: 2, Cap: 100},
	}))
	c.service.SetVerifier(func(_ context.Context, _, _ string, e outbox.Entry) outbox.Verdict {
		switch {
		case c.silent:
			return outbox.VerdictInconclusive
		case len(c.matches(e)) > 0:
			return outbox.VerdictDelivered
		}
		return outbox.VerdictAbsent
	})
}

func (c *chat) matches(e outbox.Entry) []arrival {
	return slices.DeleteFunc(slices.Clone(c.transcript), func(a arrival) bool {
		return a.text != e.Text || a.at.Before(e.AcceptedAt) || a.at.Before(e.LastAttemptAt)
	})
}

func (c *chat) hasArrived(e outbox.Entry) bool {
	return slices.ContainsFunc(c.transcript, func(a arrival) bool { return a.id == e.ID })
}

// checkRemoval allows only the mistake that the guide names.
func (c *chat) checkRemoval(e outbox.Entry) {
	misledByRestore := slices.ContainsFunc(c.matches(e), func(a arrival) bool { return a.forgotten })
	if e.Status == outbox.StatusDelivered && !c.hasArrived(e) && !misledByRestore {
		c.t.Errorf("%s never arrived, but was removed because of %v", e.ID, c.matches(e))
	}
}

// work runs the next job. If that is a send, it ends with result, where errKilled kills the worker.
func (c *chat) work(arrives bool, result error) {
	ctx, cancel := context.WithCancel(c.t.Context())
	defer cancel()
	c.service.DeliverOnce(ctx, "w", "s", func(_ context.Context, _, _ string, e outbox.Entry) error {
		if c.hasArrived(e) {
			c.t.Errorf("%s is sent again, although it has arrived", e.ID)
		}
		if arrives {
			c.transcript = append(c.transcript, arrival{id: e.ID, text: e.Text, at: c.clock.Now()})
		}
		if errors.Is(result, errKilled) {
			c.store.killed = true
			cancel()
		}
		return result
	})
	if c.store.killed {
		c.startWorker(c.store.Outbox)
	}
}

func (c *chat) play(random *rand.Rand, place promptPlace) {
	ctx, arrivalsInBackup := c.t.Context(), 0
	accept := func() {
		must(c.service.Accept(ctx, "w", "s", "", "", []string{"continue", "continue", "yes"}[random.IntN(3)], nil))
	}
	accept()
	restore := place.backUp()
	for range 100 {
		c.silent = random.IntN(3) == 0
		switch n := random.IntN(30); {
		case n < 5:
			accept()
		case n < 13:
			c.work(true, nil)
		case n < 19:
			c.work(random.IntN(2) == 0, []error{errKilled, rules.Ambiguous(errors.New("no answer"))}[n%2])
		case n < 26:
			c.clock.elapsed.Add(int64(90 * time.Second))
		case n == 26:
			must(c.service.SweepWorkspace(ctx, "w"))
		case n == 27:
			restore, arrivalsInBackup = place.backUp(), len(c.transcript)
		case n == 28: // a switchover loses nothing
			restore, arrivalsInBackup = place.backUp(), len(c.transcript)
			fallthrough
		default:
			for i := arrivalsInBackup; i < len(c.transcript); i++ {
				c.transcript[i].forgotten = true
			}
			c.startWorker(restore())
		}
	}
}

// finish lets the worker empty the outbox. A person who knows the truth decides about the entries in error.
func (c *chat) finish() {
	ctx := c.t.Context()
	c.silent = false
	for range 200 {
		must(c.service.SweepWorkspace(ctx, "w"))
		c.clock.elapsed.Add(int64(3 * time.Minute))
		c.work(true, nil)
		entries := must(c.service.List(ctx, "w", "s"))
		if len(entries) == 0 {
			return
		}
		for _, e := range entries {
			if e.Status == outbox.StatusError && c.hasArrived(e) {
				must(c.service.Dismiss(ctx, "w", "s", e.ID))
			} else if e.Status == outbox.StatusError {
				must(c.service.RetryWith(ctx, "w", "s", e.ID, outbox.RetryOptions{Resend: true}))
			}
		}
	}
	c.t.Errorf("these prompts stay: %+v", must(c.service.List(ctx, "w", "s")))
}

// Rules: OUT-19.4, OUT-19.5, OUT-19.6
func TestEqualPromptsSurviveKillsAndRestores(t *testing.T) {
	short.Skip(t)
	places := map[string]func(*testing.T) promptPlace{"memory": promptsInMemory, "file": promptsInFile, "server": promptsOnServer}
	for name, newPlace := range places {
		for seed := range uint64(8) {
			t.Run(fmt.Sprint(name, "/", seed), func(t *testing.T) {
				c := &chat{t: t, order: []outbox.Order{outbox.OrderDue, outbox.OrderStrict}[seed%2]}
				c.clock.start = time.Now()
				place := newPlace(t)
				c.startWorker(place.store)
				c.play(rand.New(rand.NewPCG(seed, 0)), place)
				c.finish()
			})
		}
	}
}
