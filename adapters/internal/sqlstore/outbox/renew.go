package outbox

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/sqltx"
	"github.com/tundish-go/tundish/ports/storage"
)

// renewalBatch are the running calls of Renew. Whichever gets the write lock writes for all.
// With a transaction for each lane, a worker with many lanes would keep a slow disk busy
// with renewals alone.
type renewalBatch struct {
	writerSlot chan struct{} // has one token, for the call that writes
	mu         sync.Mutex
	pending    []*renewal
}

// renewal is one call of Renew.
type renewal struct {
	lease storage.LaneLease
	until time.Time
	kept  bool
	done  chan struct{} // closed when it is written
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
	case <-ctx.Done(): // write returns the error
	}
	select {
	case <-r.done:
	default:
		if err := s.writeRenewals(ctx, r); err != nil {
			return false, err // the other calls try it themselves
		}
	}
	return r.kept, nil
}

// writeRenewals writes r and all renewals that wait when it has the write lock.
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
	s.renewals.remove(batch...) // before the next call writes
	for _, r := range batch {
		r.kept = r.kept && tablesExist
		close(r.done)
	}
	return nil
}

// update changes the list of running calls, and returns a copy.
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
