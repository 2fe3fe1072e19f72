package reconcile

import (
	"context"
	"errors"
	"os"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/trouble"
)

const (
	// glance is how long a step waits for the database before that counts as busy.
	glance = 50 * time.Millisecond
	// busyTry is how long a step may take under the store's lock while the database is busy.
	busyTry = 200 * time.Millisecond
)

// withBothLocks calls do, which may write to the database, under the store's lock. Waiting for the
// database under that lock would make the hooks of all other sessions fail. So while the database is
// busy, do gets only a short try, and another once the write lock has been free (SES-8.13).
func (r *Reconciler) withBothLocks(ctx context.Context, in *app.Internal, do func(context.Context) error) error {
	if r.awaitDatabase(ctx, in, glance) == nil {
		return r.Records.WithLock(ctx, do)
	}

	wasCutShort := false
	err := r.Records.WithLock(ctx, func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, busyTry)
		defer cancel()
		err := do(ctx)
		wasCutShort = err != nil && (ctx.Err() != nil || domain.CodeOf(err) == domain.Busy)
		return err
	})
	if !wasCutShort || ctx.Err() != nil {
		return err
	}

	if err := r.awaitDatabase(ctx, in, 10*time.Second); err != nil {
		return err
	}
	return r.Records.WithLock(ctx, do)
}

// awaitDatabase returns an error if the write lock of a database in a file stays taken for some time.
// Other errors are left to the step that follows.
func (r *Reconciler) awaitDatabase(ctx context.Context, in *app.Internal, patience time.Duration) error {
	if info, err := os.Stat(r.Database); r.Server || err != nil || info.Size() == 0 { // a server has no single lock, and taking one would create the file
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	// No state has this version, so the change takes the lock and writes nothing.
	_, err := in.CommitState(ctx, app.StateChange{Name: "sessions/lock", Version: 1})
	if !errors.Is(err, app.ErrStateChanged) && (ctx.Err() != nil || domain.CodeOf(err) == domain.Busy) {
		return err
	}
	return nil
}

// LastingError returns the error of a background process's work, unless it needs no report: the
// outage of a database server, which every command reports itself, and a subscription that is still to
// be made.
func (r *Reconciler) LastingError(err error) error {
	if r.Server && trouble.Temporary(err) || domain.CodeOf(err) == domain.NotFound {
		return nil
	}
	return err
}
