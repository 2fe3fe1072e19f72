package relay

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/tundish-go/tundish/adapters/relay/internal/adoption"
	"github.com/tundish-go/tundish/internal/lib/clocks"
)

// While rows wait, the table is checked at these intervals. Without rows, the checks end (LIB-8.13).
const (
	ownRowsInterval   = time.Second
	otherRowsInterval = time.Minute
	stalledInterval   = time.Hour // this is also the time between two warnings of one backlog
)

// startTime is how long a program has to move its rows after Open, before it warns of them. They may have
// waited through an outage.
const startTime = time.Minute

// longestTransaction is how long after a publish the watchdog expects its commit.
const longestTransaction = time.Hour

// watchdog calls a function in the background, for as long as that asks for it. It is safe for
// concurrent use.
type watchdog struct {
	check  func() (next time.Duration) // 0 ends the calls until the next arm
	cancel context.CancelFunc          // makes check return

	checking sync.Mutex // held during check

	mu       sync.Mutex // guards the rest
	timer    *time.Timer
	dueAt    time.Time // zero unless the timer is set
	isClosed bool
}

func newWatchdog(ctx context.Context, check func(context.Context) time.Duration) *watchdog {
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	return &watchdog{check: func() time.Duration { return check(ctx) }, cancel: cancel}
}

// arm makes sure that a check begins within d. It does nothing for 0.
func (w *watchdog) arm(d time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	dueAt := time.Now().Add(d)
	comesSooner := !w.dueAt.IsZero() && !w.dueAt.After(dueAt)
	if d == 0 || comesSooner || w.isClosed {
		return
	}
	if w.timer != nil {
		w.timer.Stop()
	}
	w.dueAt, w.timer = dueAt, time.AfterFunc(d, w.fire)
}

func (w *watchdog) fire() {
	isFree := w.checking.TryLock() // the last check may still wait for a connection
	if isFree {
		defer w.checking.Unlock()
	}
	w.mu.Lock()
	w.dueAt = time.Time{}
	isClosed := w.isClosed
	w.mu.Unlock()
	if isFree && !isClosed {
		w.arm(w.check())
	} else {
		w.arm(ownRowsInterval)
	}
}

// close returns when no check runs, and none will.
func (w *watchdog) close() {
	w.mu.Lock()
	w.isClosed = true
	if w.timer != nil {
		w.timer.Stop()
	}
	w.mu.Unlock()
	w.cancel()
	w.checking.Lock()
	defer w.checking.Unlock()
}

// checkBacklogs follows the inbox, warns of rows that nobody moves, and keeps newcomers from adopting those
// of this inbox (LIB-8.9). It returns the time until the next check, or 0 if none is needed.
func (r *Relay) checkBacklogs(ctx context.Context) (next time.Duration) {
	s, now, err := r.survey(ctx)
	if err == nil && len(s.backlogs) > 0 {
		known := r.self.Load()
		_ = r.follow(ctx) // the next check tries again
		if r.self.Load() != known {
			s, now, err = r.survey(ctx)
		}
	}
	if err != nil { // the database may be locked; a mover reports what lasts
		return ownRowsInterval // own rows may wait, and a newcomer may ask
	}

	r.warnOfOtherInboxes(ctx, s, now)
	isStarting := time.Since(r.openedAt) < startTime
	if isStarting && len(s.backlogs) > 0 {
		next = startTime
	}

	seesOwnRows := false
	for _, b := range s.backlogs {
		isOwn := slices.Contains(r.self.Load().names(), b.Name)
		awaitsOurMove := isOwn || r.decide(b, now) == adoption.Adopt
		if !isStarting && awaitsOurMove && b.IsStalled(now) && r.warnings.isDue(b.Name, now) {
			r.warnOfStall(ctx, b, isOwn, now)
		}
		if isOwn {
			seesOwnRows = true
			_ = r.answerNewcomers(ctx, s, b, now) // the next check tries again
		}
		next = min(cmp.Or(next, stalledInterval), intervalFor(b, isOwn, now))
	}

	if interval := r.intervalForCommit(); interval != 0 && !seesOwnRows {
		next = min(cmp.Or(next, interval), interval)
	}
	return next
}

// intervalForCommit returns the time until the next check for rows that this process has added, or 0 if
// that was long ago. No check sees them before their commit, which database/sql does not report. So the
// checks go on, at intervals that double.
func (r *Relay) intervalForCommit() time.Duration {
	addedAt := r.addedAt.Load()
	if addedAt == nil || time.Since(*addedAt) >= longestTransaction {
		return 0
	}
	return max(time.Since(*addedAt), ownRowsInterval)
}

// intervalFor returns the time until a backlog must be checked again. An inbox keeps watching its own rows
// however long they wait, so that it answers a newcomer in time. That is left out on a simulated clock,
// where an application's test may skip a month, which would take millions of checks.
func intervalFor(b adoption.Backlog, isOwn bool, now int64) time.Duration {
	switch {
	case b.IsStalled(now) && (!isOwn || clocks.IsSimulated()):
		return stalledInterval
	case isOwn:
		return ownRowsInterval
	}
	return otherRowsInterval
}

// warnOfStall reports rows that this inbox should have moved or adopted by now. A running worker cannot adopt
// them while the application keeps taking the write lock, so the operator gets the statement for that.
func (r *Relay) warnOfStall(ctx context.Context, b adoption.Backlog, isOwn bool, now int64) {
	const text = "tundish: committed messages wait in Options.AppDB, and are not moved to the inbox; " +
		"start a worker that has the same AppDB, or call Relay"
	waiting := time.Duration(now-b.OldestAt) * time.Second
	if isOwn {
		r.log().WarnContext(ctx, text, "waiting", waiting)
		return
	}
	name := r.self.Load().name
	r.log().WarnContext(ctx, text+"; if one runs, AppDB is too busy for it to adopt them from an earlier inbox, so run the statement in AppDB",
		"waiting", waiting, "other", b.Name, "this", name, "statement", readdressSQL(b.Name, name))
}

// warnOfOtherInboxes reports rows that this relay will not move, and that their own inbox may not either.
func (r *Relay) warnOfOtherInboxes(ctx context.Context, s survey, now int64) {
	for _, b := range s.backlogs {
		if r.decide(b, now) == adoption.Warn && r.warnings.isDue(b.Name, now) {
			name := r.self.Load().name
			r.log().WarnContext(ctx, "tundish: messages in Options.AppDB wait for another inbox; open that one, or if they are meant for this one, run the statement in AppDB",
				"other", b.Name, "this", name, "statement", readdressSQL(b.Name, name))
		}
	}
}

// warningTimes has the Unix second of the last warning of each backlog. It is safe for concurrent use.
type warningTimes struct {
	mu     sync.Mutex
	byName map[string]int64
}

// isDue reports whether to warn of a backlog now, and notes the time if so.
func (w *warningTimes) isDue(name string, now int64) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if last, found := w.byName[name]; found && time.Duration(now-last)*time.Second < stalledInterval {
		return false
	}
	w.byName[name] = now
	return true
}
