package outbox

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/sqltx"
	"github.com/tundish-go/tundish/ports/storage"
)

// renewalBatch collects concurrent calls of Renew, so that they share one transaction. The call
// that gets the write lock writes all pending renewals. With one transaction per lane, a worker
// with many lanes would saturate a slow disk with renewals alone.
type renewalBatch struct {
	writerSlot chan struct{} // a semaphore that admits one writing call
	mu         sync.Mutex    // guards pending
	pending    []*renewal
}

// renewal is the request and the result of one call of Renew.
type renewal struct {
	lease storage.LaneLease
	until time.Time
	kept  bool          // the lane still had this lease
	done  chan struct{} // closed once the renewal is committed
}

// Renew implements [storage.OutboxUpkeep].
func (s Store) Renew(ctx context.Context, lease storage.LaneLease, until time.Time) (kept bool, err error) {
	r := &renewal{lease: lease, until: until, done: make(chan struct{})}
	s.renewals.update(func(all []*renewal) []*renewal { return append(all, r) })
	defer s.renewals.remove(r)
	select {
	case s.renewals.writerSlot <- struct{}{}:
		defer func() { <-s.renewals.writerSlot }()
	case <-r.done:
	case <-ctx.Done(): // writeRenewals returns the context's error
	}
	select {
	case <-r.done:
	default:
		if err := s.writeRenewals(ctx, r); err != nil {
			return false, err // each of the other calls tries on its own
		}
	}
	return r.kept, nil
}

// writeRenewals writes all renewals that are pending once it has the write lock, including r, and
// wakes their callers.
func (s Store) writeRenewals(ctx context.Context, r *renewal) error {
	batch := []*renewal{r}
	tablesExist, err := s.db.Change(ctx, false, func(t sqltx.Tx) error {
		batch = s.renewals.update(func(all []*renewal) []*renewal { return all })
		for _, r := range batch {
			if err := r.write(t); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return err
	}

	s.renewals.remove(batch...) // so that the next writer does not repeat them
	for _, r := range batch {
		r.kept = r.kept && tablesExist // kept may be left from an attempt that failed
		close(r.done)
	}
	return nil
}

// update replaces the pending renewals with the result of fn, and returns a copy of that result.
func (q *renewalBatch) update(fn func([]*renewal) []*renewal) []*renewal {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.pending = fn(q.pending)
	return slices.Clone(q.pending)
}

func (q *renewalBatch) remove(some ...*renewal) {
	q.update(func(all []*renewal) []*renewal {
		return slices.DeleteFunc(all, func(r *renewal) bool { return slices.Contains(some, r) })
	})
}

func (r *renewal) write(t sqltx.Tx) error {
	n, err := t.Exec(`
UPDATE outbox_lane SET until_ms = ?, renewals = renewals + 1 WHERE workspace = +? AND session = +? AND +token = +?`,
		toMS(r.until), r.lease.Lane.Workspace, r.lease.Lane.Session, r.lease.Token)
	r.kept = n > 0
	return err
}
