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

// state is something that pages show of the whole database. Reading it takes a moment in a
// large one, so one reader works for all requests, and rests between two readings.
type state[T any] struct {
	read   func(context.Context) (*T, error)
	turn   sync.Mutex // held while reading
	begun  time.Time  // of the last reading; guarded by turn
	mu     sync.Mutex
	latest *T
	slow   int       // how many readings in a row have taken longer than a page waits
	rested time.Time // when the next reading may begin, if they are slow
	err    error
	work   sync.WaitGroup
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

// prompts are the counts of the outbox at one moment.
type prompts struct {
	outbox.Status
	At time.Time
}

// get returns what was read after the call, or before if that takes longer than the limit.
// It returns nil if nothing was read yet.
func (s *state[T]) get(ctx context.Context, limit time.Duration) (*T, error) {
	s.mu.Lock()
	latest, rested, vain := s.latest, s.rested, limit == pageWait && s.slow >= 3
	if s.err != nil { // an error that is over tells nobody anything
		limit, vain = forever, false
	}
	s.mu.Unlock()
	if vain { // so the page comes first, and then one reading for all pages since the last
		if time.Now().After(rested) {
			s.work.Go(func() {
				<-ctx.Done()
				s.refresh(context.WithoutCancel(ctx), rested)
			})
		}
		return latest, nil
	}
	done := make(chan struct{})
	s.work.Go(func() {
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
func (s *state[T]) refresh(ctx context.Context, asked time.Time) {
	s.turn.Lock()
	defer s.turn.Unlock()
	if s.begun.After(asked) {
		return
	}
	s.begun = time.Now()
	latest, err := s.read(ctx)
	s.mu.Lock()
	defer s.mu.Unlock()
	took := time.Since(s.begun)
	if s.slow++; took < pageWait {
		s.slow = 0
	}
	s.rested = time.Now().Add(4 * took)
	if s.err = err; err == nil {
		s.latest = latest
	}
}

// recent returns what is there, for a page that hardly shows it. After a start, it is get.
func (s *state[T]) recent(ctx context.Context, limit time.Duration) (*T, error) {
	s.mu.Lock()
	latest := s.latest
	s.mu.Unlock()
	if latest != nil {
		return latest, nil
	}
	return s.get(ctx, limit)
}

// settle waits until a page can show what has happened until now, or until over is closed.
func (s *state[T]) settle(ctx context.Context, over <-chan struct{}) {
	s.mu.Lock()
	rest := time.Until(s.rested)
	if s.slow < 3 {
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
func (s *state[T]) wait() { s.work.Wait() }

// warm reads what the first pages show, and waits a moment for the inbox. Pages tell errors.
func (s *server) warm(ctx context.Context) {
	_, _ = s.state.get(ctx, time.Second)
	s.prompts.work.Go(func() { s.prompts.refresh(ctx, time.Now()) })
}

func (s *server) readState(ctx context.Context) (*snapshot, error) {
	status, err := s.Status(ctx, "") // a page reads the person's messages itself, since it must not be late with them
	if err != nil {
		return nil, err
	}
	return s.arrange(ctx, status)
}

func (s *server) arrange(ctx context.Context, status service.Status) (_ *snapshot, err error) {
	state := &snapshot{Overview: status.Overview, Status: status, At: s.Now()}
	state.Rows = queueRows(state)
	state.Halted, _ = service.SplitNotifiable(state.NeedsUser)
	slices.SortStableFunc(state.Status.Agents, func(a, b service.Agent) int {
		return cmp.Or(cmp.Compare(b.Age, a.Age), cmp.Compare(b.Unread, a.Unread), cmp.Compare(closed(a), closed(b)))
	})
	if state.Sessions, err = s.readSessions(ctx, state.Status.Agents); err != nil {
		return nil, err
	}
	state.Dead, err = s.deadLetters(ctx, state)
	return state, err
}

// closed sorts closed sessions last, so that they push no open one off the page.
func closed(a service.Agent) int {
	if a.Closed() {
		return 1
	}
	return 0
}

func (s *server) readPrompts(ctx context.Context) (*prompts, error) {
	status, err := s.Outbox.Status(ctx)
	return &prompts{status, s.Now()}, err
}
