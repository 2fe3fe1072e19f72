package relay

import (
	"context"
	"sync"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/trouble"
	"github.com/tundish-go/tundish/internal/lib/walwatch"
)

const (
	// database/sql does not report a commit, so the table is polled after this process has added a
	// row. The pause doubles between these bounds, and then walwatch alone says when to look.
	minPause = time.Millisecond
	maxPause = 200 * time.Millisecond

	// gatherTime lets rows collect after a move, since each move costs the application a commit.
	gatherTime = 10 * time.Millisecond

	warningInterval = time.Minute
)

// Run moves rows to the inbox until ctx ends, and then returns nil. It logs temporary errors and retries. If there are
// several concurrent calls, only one polls, and another takes over when that one returns.
func (r *Relay) Run(ctx context.Context) error {
	select {
	case r.polling <- struct{}{}:
		defer func() { <-r.polling }()
	case <-ctx.Done():
		return nil
	}
	defer r.waitForDelete()

	var watcher sync.WaitGroup
	defer watcher.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	changed := make(chan struct{}, 1)
	look := func() { trySignal(changed) }
	watcher.Go(func() { walwatch.Run(ctx, r.path, look, look) })
	watcher.Go(func() { r.keepAdopting(ctx) })

	_ = r.prepare(ctx) // adopted rows must not wait for new ones; the first move tries again, and reports the error

	var warnedAt time.Time
	for {
		err := r.waitForRows(ctx, changed)
		if err == nil {
			err = r.moveAll(ctx, move{remove: r.removeOrHandOver})
		}
		switch {
		case ctx.Err() != nil:
			return nil
		case err == nil:
			sleep(ctx, gatherTime)
		case !trouble.Temporary(err) && domain.CodeOf(err) != domain.NotFound: // an inbox that is gone may be put back
			return err
		default:
			if time.Since(warnedAt) >= warningInterval {
				r.log().WarnContext(ctx, "tundish: committed messages cannot be moved to the inbox now; trying again", "error", err)
				warnedAt = time.Now()
			}
			sleep(ctx, maxPause)
		}
	}
}

// waitForRows returns nil once the table has a row to move. changed signals that another process may have added one.
func (r *Relay) waitForRows(ctx context.Context, changed <-chan struct{}) error {
	var followedAt time.Time
	for pause := minPause; ; pause = min(2*pause, maxPause) {
		waiting, err := r.table.waitingFor(ctx, r.self.Load().name)
		if waiting.hasOwn || err != nil {
			return err
		}

		if waiting.hasAny && time.Since(followedAt) >= maxPause { // they may be for the inbox's new identity, or for nobody
			r.watchdog.arm(otherRowsInterval)
			if err := r.follow(ctx); err != nil {
				return err
			}
			followedAt = time.Now()
		}

		var lookAgain <-chan time.Time
		if pause < maxPause {
			lookAgain = time.After(pause)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-lookAgain:
		case <-changed:
		case <-r.added:
			pause = minPause
			sleep(ctx, pause) // the transaction has yet to commit, and may add many more rows
		}
	}
}

// trySignal sends on c unless that would block.
func trySignal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}
