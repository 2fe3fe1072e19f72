package app_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/internal/lib/trouble"
)

// month is a service with default settings, and what its people have seen.
type month struct {
	*house
	store  *slowStore
	random *rand.Rand

	mu       sync.Mutex
	last     int64
	handled  map[int64]bool
	failedAt map[int64]time.Time
	attempts map[int64]int // of the jobs that a deploy has interrupted
	reported map[int64]bool
	unread   bool // a warning said that the queue has no subscription
	bankDown bool
}

func (m *month) note(format string, args ...any) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if strings.Contains(format, "no subscription") {
		m.unread = true
		return
	}
	for id := args[2].(int64); id <= args[3].(int64); id++ {
		if at, failed := m.failedAt[id]; failed && time.Since(at) > 7*24*time.Hour {
			m.reported[id] = true
		}
	}
}

// publishJobs publishes ordinary jobs, and a few that are malformed, always fail, are throttled or are slow.
func (m *month) publishJobs(n int) {
	ctx := context.WithValue(m.Context(), trouble.NoteKey{}, m.note)
	drafts := make([]app.Draft, n)
	for i := range drafts {
		kinds := []string{`"malformed"`, `"poison"`, `"throttled"`, `"slow"`, `"fine"`}
		draft, err := m.Prepare(ctx, app.Message{Queue: "q", Payload: []byte(kinds[min(m.random.IntN(400), 4)])})
		m.must(err)
		drafts[i] = draft
	}
	for batch := range slices.Chunk(drafts, 500) {
		done, err := m.PublishAll(ctx, "q", batch)
		m.must(err)
		m.last = done[len(done)-1].ID
	}
}

func (m *month) handle(ctx context.Context, d app.Delivery) (err error) {
	m.mu.Lock()
	attempt, again := m.attempts[d.ID]
	m.attempts[d.ID] = d.Attempt
	m.mu.Unlock()
	switch kind := string(d.Payload); {
	case kind == `"malformed"`:
		err = app.Park(nil)
	case kind == `"poison"`, m.bankDown && d.ID%20 == 0:
		err = errors.New("failed")
	case kind == `"throttled"` && !again:
		return app.RetryAfter(time.Hour)
	case kind == `"slow"` && !again:
		<-ctx.Done()
		return ctx.Err()
	case again && attempt > d.Attempt:
		m.Errorf("job %d has attempt %d after %d", d.ID, d.Attempt, attempt)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.handled[d.ID] = err == nil; err != nil {
		m.failedAt[d.ID] = time.Now()
	}
	return err
}

// shift runs a worker until the next deploy. The database may go away or lose its replies meanwhile.
func (m *month) shift(troubled bool) {
	m.bankDown = troubled && m.random.IntN(8) == 0
	stop := m.consume(app.Consumer{Workers: 200}, m.handle)
	elapse(time.Second)
	m.store.away.Store(troubled && m.random.IntN(5) == 0)
	m.store.blind.Store(troubled && m.random.IntN(5) == 0)
	elapse(time.Duration(m.random.IntN(90)) * time.Second)
	m.store.away.Store(false)
	m.store.blind.Store(false)
	m.must(stop())
}

// Rules: RET-6.1, RET-6.2, LIB-2.3, LIB-2.4
func TestNoJobIsLostSilentlyInAMonth(t *testing.T) {
	seeds := uint64(1)
	if os.Getenv("TUNDISH_SLOW") != "" {
		seeds = 10
	}
	for seed := range seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			inBubble(t, func(h *house, store *slowStore) {
				m := &month{
					house: h, store: store, random: rand.New(rand.NewPCG(seed, 0)),
					handled: map[int64]bool{}, failedAt: map[int64]time.Time{}, attempts: map[int64]int{}, reported: map[int64]bool{},
				}
				m.play()
			})
		})
	}
}

func (m *month) play() {
	m.publishJobs(10_001 + m.random.IntN(500)) // the first worker is late
	early := m.last - 10_000
	m.equal("a warning before the first worker", m.unread, true)
	for day := range 30 {
		if day == 0 || m.random.IntN(4) > 0 { // else no worker runs that day
			m.shift(true)
		}
		m.publishJobs(m.random.IntN(300))
		elapse(24 * time.Hour)
	}
	for range 10 { // until no attempt is left
		m.shift(false)
		elapse(2 * time.Hour)
	}
	parked := map[int64]bool{}
	m.must(m.List(m.Context(), app.List{Queue: "q", Subscription: "s", Parked: true, Limit: -1}, func(v app.ItemView) error {
		parked[v.ID] = true
		return nil
	}))
	for id := early + 1; id <= m.last; id++ {
		if !m.handled[id] && !parked[id] && !m.reported[id] {
			m.Errorf("job %d was lost", id)
		}
	}
	m.Logf("%d jobs: %d removed before the first worker, %d dead letters, %d removed after a week", m.last, early, len(parked), len(m.reported))
	m.equal("some dead letters stay, and some were removed", len(parked) > 0 && len(m.reported) > 0, true)
}
