package service

import (
	"context"
	"errors"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/address"
	"github.com/tundish-go/tundish/internal/lib/trouble"
	"github.com/tundish-go/tundish/ports/storage"
)

// Probe is the function that Wait calls to read the database. Its result says when to probe again.
// fresh is true for the first call, and again after the database's file was replaced. An error that
// is returned together with app.Done ends the wait, even if the error is temporary.
//
// If the database is on a server, ctx is canceled together with the context of Wait. Otherwise it
// is never canceled, since reading a file does not block.
type Probe func(ctx context.Context, fresh bool) (app.Step, error)

// maxFailures is how many probes in a row may fail with temporary errors.
const maxFailures = 3

// waitState is the state of one Wait.
type waitState struct {
	*Service
	hasProbed   bool
	mayAppear   bool // the database is new, so a missing subscription may still be created
	outageNoted bool // a note has said that the server is away
	failures    int  // failed probes in a row, not counting outages of the server
}

// Wait calls probe whenever the database may have changed, until probe returns app.Done or a
// permanent error. If ctx ends first, Wait returns the context's cause.
func (s *Service) Wait(ctx context.Context, probe Probe) error {
	w, reading, first := &waitState{Service: s}, ctx, true
	if !s.db.isServer {
		reading = context.WithoutCancel(ctx)
	}
	return s.Inbox.Wait(ctx, func() (app.Step, error) {
		step, err := w.probeOnce(reading, probe)
		if err != nil && step != app.Done {
			step, err = w.handleError(ctx, err)
		}
		beginsToWait := first && err == nil && step != app.Done
		if beginsToWait && !s.options.Mode.servesCalls() && s.IsDatabaseAbsent(ctx) {
			s.options.Note("there is no database at %s yet; waiting for it", address.Label(s.options.Database))
		}
		first = false
		return step, err
	})
}

// probeOnce reopens a replaced database, and calls probe. A Server never reopens its store, because
// concurrent calls use it.
func (w *waitState) probeOnce(ctx context.Context, probe Probe) (app.Step, error) {
	if !w.options.Mode.servesCalls() {
		if err := w.reopenIfReplaced(ctx); err != nil {
			return app.Rest, err
		}
	}
	step, err := probe(ctx, !w.hasProbed)
	w.hasProbed = true
	if err == nil {
		w.mayAppear, w.outageNoted, w.failures = false, false, 0
		w.hasConnected.Store(true)
	}
	return step, err
}

// reopenIfReplaced switches to the database file that is at the path now.
func (w *waitState) reopenIfReplaced(ctx context.Context) error {
	replaced, err := w.db.openCurrent(ctx)
	if err != nil || w.hasProbed && !replaced {
		return err
	}
	there, err := w.options.Exists(ctx)
	w.hasProbed, w.mayAppear = false, replaced || err == nil && !there
	return err
}

// handleError decides whether the wait continues after an error. It continues if the database or
// the subscription may still be created, during an outage of the server, and up to maxFailures
// times after other temporary errors.
func (w *waitState) handleError(ctx context.Context, err error) (app.Step, error) {
	code := domain.CodeOf(err)
	mayBeDeleted := code == domain.Corrupt || code == domain.NotFound // these occur while the files are being deleted
	isTemporary := mayBeDeleted || trouble.Temporary(err, domain.Deadline, domain.Full, domain.ReadOnly)
	hasLostHeader := code == domain.Foreign && w.hasConnected.Load() // a restore can repair that (CARE-3.12)
	switch {
	case w.db.isServer && ctx.Err() != nil:
		if errors.Is(err, storage.ErrUnknown) {
			return app.Done, err
		}
		return app.Done, context.Cause(ctx)
	case code == domain.NotFound && w.mayAppear, code == domain.IO && !w.db.isServer && w.IsDatabaseAbsent(ctx):
		w.mayAppear = true
		w.hasConnected.Store(true)
		return app.Rest, nil
	case w.options.Mode == Waker && code == domain.Full:
		return retryAfterFullDisk(ctx)
	case w.options.Mode == Waker && (isTemporary || hasLostHeader || errors.Is(err, storage.ErrNotPrepared)):
		return app.Rest, nil
	case w.isServerOutage(err) && (w.options.Mode == Waker || w.hasConnected.Load()):
		if !w.outageNoted {
			w.options.Note("%v; tundish goes on when the server is back", err)
		}
		w.outageNoted = true
		return app.Rest, nil
	}

	w.failures++
	if !w.hasConnected.Load() || !isTemporary || w.failures > maxFailures {
		return app.Done, err
	}
	return app.Soon, nil
}

// fullDiskPause is the time between two tries on a full disk.
const fullDiskPause = time.Second

// retryAfterFullDisk sleeps, and then requests another probe. No event signals that the disk has
// room again, and no new waiter would start before the session's next turn (WAKE-2).
func retryAfterFullDisk(ctx context.Context) (app.Step, error) {
	select {
	case <-ctx.Done():
		return app.Done, context.Cause(ctx)
	case <-time.After(fullDiskPause):
		return app.Soon, nil
	}
}

// isServerOutage reports whether an error will end when the server is back, as after a restart, a
// read-only period or a network failure (SRV-3). It returns false if a change may have been stored,
// because that must not be repeated.
func (s *Service) isServerOutage(err error) bool {
	return s.db.isServer && trouble.Temporary(err, domain.Full) && !errors.Is(err, storage.ErrUnknown)
}
