package polling

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/internal/domain/session"
)

// Job is the work of the poller's process.
type Job struct {
	Inbox *app.Inbox
	// IsInboxDeleted reports whether it is certain that the database is gone.
	IsInboxDeleted func(context.Context) bool
	// Run polls until its context ends. Poll cancels it when the last session has ended, and calls
	// it again if checks are still awaited. It also restarts Run when a session opens after that.
	Run func(context.Context) error
}

// Poll makes this process the poller. It runs the job while any session needs it, and then until
// the checks of the last pushes have ended (WATCH-14). It returns at once if a poller of the same
// or a newer program is running.
func (p Supervisor) Poll(ctx context.Context, job Job) error {
	lock, err := p.singleton().Take(ctx, fmt.Sprint(os.Getpid(), pollerCapability))
	if lock == nil {
		return err
	}
	defer lock.Close()

	for lock.IsHeld() {
		isNeeded := p.hasOpenSession
		if !p.hasOpenSession() {
			p.closeEndedSessions(ctx, job)
			isNeeded = func() bool { return !p.hasOpenSession() && p.awaitsChecks(ctx, job) }
		}
		if !isNeeded() && !p.hasOpenSession() {
			// StartPoller waits while the log is recent, so removing it lets the next session start
			// a poller at once.
			return p.sessions.Records.WrapError(os.RemoveAll(p.sessions.Records.Path(pollerLog)))
		}
		if returned, err := runWhile(ctx, job.Run, func() bool { return lock.IsHeld() && isNeeded() }); returned {
			return err
		}
	}
	return nil // a newer poller has taken over, and owns the log
}

// runWhile calls run, and cancels it once the condition no longer holds. It reports whether run has
// returned by itself before that, and with which error.
func runWhile(ctx context.Context, run func(context.Context) error, condition func() bool) (returned bool, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var result error
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		result = run(ctx)
	}()

	for check := time.Tick(pollerCheck); condition(); {
		select {
		case <-ended:
			return true, result
		case <-check:
		}
	}
	cancel()
	<-ended
	return false, nil
}

func (p Supervisor) hasOpenSession() bool { return p.sessions.AnyLiving((*rules.Session).Polled) }

// awaitsChecks reports whether the poller must keep running for the checks of a push whose session
// is closed.
func (p Supervisor) awaitsChecks(ctx context.Context, job Job) bool {
	return p.sessions.Records.ClosedPushes().AnyWatching() && !job.IsInboxDeleted(ctx)
}

// closeAttempts is how often the poller tries to close the last sessions before it ends.
const closeAttempts = 4

// closeEndedSessions closes the sessions whose hosts have ended without a hook. Their pushes are
// watched only after that, and no other process may be left to do it. So closeEndedSessions tries
// again if the database is busy.
func (p Supervisor) closeEndedSessions(ctx context.Context, job Job) {
	for range closeAttempts {
		if job.IsInboxDeleted(ctx) { // closing a session would create it again
			return
		}
		if p.sessions.CloseEnded(ctx, job.Inbox) == nil {
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(pollerCheck):
		}
	}
}
