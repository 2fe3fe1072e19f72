package web

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/internal/service"
)

// pageWait is how long a page waits for the newest state. In a large database it then shows
// the one before, and the browser gets the newest a moment later (WEB-6).
const pageWait = 30 * time.Millisecond

// actionWait is how long the page after an action waits, since it must show what changed.
const actionWait = 2 * time.Second

// startWait is how long a page waits for the first state. Then it shows messages without it.
const startWait = 400 * time.Millisecond

// forever is the limit for what can do nothing before.
const forever = time.Hour

// cache is something that pages show of the whole database. Reading it takes a moment in a
// large one, so one reader works for all requests, and rests between two readings.
type cache[T any] struct {
	read         func(context.Context) (*T, error)
	readMu       sync.Mutex // held while reading
	readStart    time.Time  // of the last reading; guarded by turn
	mu           sync.Mutex
	latest       *T
	slowReadings int       // how many readings in a row have taken longer than a page waits
	nextReadAt   time.Time // when the next reading may begin, if they are slow
	err          error
	readers      sync.WaitGroup
}

// snapshot is the inbox at one moment.
type snapshot struct {
	app.Overview
	service.Status
	Rows     []queueRow // those first whose readers are furthest behind
	Dead     []deadLetter
	Halted   []service.Finding       // those of Needs that stop an agent
	Sessions map[string][]sessionRow // by agent
	At       time.Time
}

// outboxSnapshot are the counts of the outbox at one moment.
type outboxSnapshot struct {
	outbox.Status
	At time.Time
}

// get returns what was read after the call, or before if that takes longer than the limit.
// It returns nil if nothing was read yet.
func (s *cache[T]) get(ctx context.Context, limit time.Duration) (*T, error) {
	s.mu.Lock()
	latest, rested, tooSlowToWait := s.latest, s.nextReadAt, limit == pageWait && s.slowReadings >= 3
	if s.err != nil { // an error that is over tells nobody anything
		limit, tooSlowToWait = forever, false
	}
	s.mu.Unlock()
	if tooSlowToWait { // so the page comes first, and then one reading for all pages since the last
		if time.Now().After(rested) {
			s.readers.Go(func() {
				<-ctx.Done()
				s.refresh(context.WithoutCancel(ctx), rested)
			})
		}
		return latest, nil
	}
	done := make(chan struct{})
	s.readers.Go(func() {
		defer close(done)
		s.refresh(context.WithoutCancel(ctx), time.Now()) // others may wait for it too
	})
	select {
	case <-done:
	case <-time.After(limit):
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.latest, s.err
}

// refresh reads, if nobody has begun to since somebody asked for it.
func (s *cache[T]) refresh(ctx context.Context, asked time.Time) {
	s.readMu.Lock()
	defer s.readMu.Unlock()
	if s.readStart.After(asked) {
		return
	}
	s.readStart = time.Now()
	latest, err := s.read(ctx)
	s.mu.Lock()
	defer s.mu.Unlock()
	took := time.Since(s.readStart)
	if s.slowReadings++; took < pageWait {
		s.slowReadings = 0
	}
	s.nextReadAt = time.Now().Add(4 * took)
	if s.err = err; err == nil {
		s.latest = latest
	}
}

// getAny returns what is there, for a page that hardly shows it. After a start, it is get.
func (s *cache[T]) getAny(ctx context.Context, limit time.Duration) (*T, error) {
	s.mu.Lock()
	latest := s.latest
	s.mu.Unlock()
	if latest != nil {
		return latest, nil
	}
	return s.get(ctx, limit)
}

// waitUntilFresh waits until a page can show what has happened until now, or until over is closed.
func (s *cache[T]) waitUntilFresh(ctx context.Context, over <-chan struct{}) {
	s.mu.Lock()
	rest := time.Until(s.nextReadAt)
	if s.slowReadings < 3 {
		rest = 0
	}
	s.mu.Unlock()
	select {
	case <-over:
	case <-time.After(rest):
		_, _ = s.get(ctx, forever) // the page tells errors
	}
}

// wait waits for the readers.
func (s *cache[T]) wait() { s.readers.Wait() }

// warmCaches reads what the first pages show, and waits a moment for the inbox. Pages tell errors.
func (s *server) warmCaches(ctx context.Context) {
	_, _ = s.state.get(ctx, time.Second)
	s.prompts.readers.Go(func() { s.prompts.refresh(ctx, time.Now()) })
}

func (s *server) readState(ctx context.Context) (*snapshot, error) {
	status, err := s.Status(ctx, "") // a page reads the person's messages itself, since it must not be late with them
	if err != nil {
		return nil, err
	}
	return s.buildSnapshot(ctx, status)
}

func (s *server) buildSnapshot(ctx context.Context, status service.Status) (_ *snapshot, err error) {
	state := &snapshot{Overview: status.Overview, Status: status, At: s.Now()}
	state.Rows = queueRows(state)
	state.Halted, _ = service.SplitNotifiable(state.NeedsUser)
	slices.SortStableFunc(state.Status.Agents, func(a, b service.Agent) int {
		return cmp.Or(cmp.Compare(b.Age, a.Age), cmp.Compare(b.Unread, a.Unread), cmp.Compare(closedRank(a), closedRank(b)))
	})
	if state.Sessions, err = s.readSessions(ctx, state.Status.Agents); err != nil {
		return nil, err
	}
	state.Dead, err = s.deadLetters(ctx, state)
	return state, err
}

// closedRank sorts closed sessions last, so that they push no open one off the page.
func closedRank(a service.Agent) int {
	if a.Closed() {
		return 1
	}
	return 0
}

func (s *server) readPrompts(ctx context.Context) (*outboxSnapshot, error) {
	status, err := s.Outbox.Status(ctx)
	return &outboxSnapshot{status, s.Now()}, err
}
