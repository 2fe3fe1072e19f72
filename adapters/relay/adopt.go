package relay

import (
	"context"
	"slices"
	"time"

	"github.com/tundish-go/tundish/adapters/relay/internal/adoption"
)

// answerTime is how long an inbox waits for a sign of life before it takes another for lost. A running
// program with waiting rows gives one within ownRowsInterval, if it gets the write lock.
const answerTime = 3 * time.Second

// During answerTime, the write lock is tried at intervals. A try that takes longer than freeLockTime has waited.
const (
	lockTryInterval = 250 * time.Millisecond
	freeLockTime    = 100 * time.Millisecond
)

// prepare comes before each move. It follows and registers the inbox, and once for each of its identities it
// tries to adopt the rows of a lost predecessor.
func (r *Relay) prepare(ctx context.Context) error {
	select {
	case r.preparing <- struct{}{}:
		defer func() { <-r.preparing }()
	case <-ctx.Done():
		return wrapTableError("read", ctx.Err())
	}

	if err := r.follow(ctx); err != nil {
		return err
	}
	id := r.self.Load().ID
	if r.preparedID == id {
		return nil
	}

	err := r.register(ctx)
	if err == nil {
		err = r.adopt(ctx)
	}
	if err == nil {
		r.preparedID = id
	}
	return err
}

// adopt takes the rows of a predecessor that stays silent. If the write lock is taken meanwhile, that could not
// have answered. adopt then leaves the next try to keepAdopting, so that a busy database holds up no move.
func (r *Relay) adopt(ctx context.Context) error {
	orphans, err := r.findOrphans(ctx)
	if err != nil || len(orphans) == 0 {
		return err
	}

	if !r.staysUnlocked(ctx, answerTime) {
		trySignal(r.adoptAgain)
		return wrapTableError("update", ctx.Err())
	}
	if orphans, err = r.findOrphans(ctx); err != nil {
		return err
	}

	for _, orphan := range orphans {
		name := r.self.Load().name
		adopted, err := r.table.exec(ctx, "update", readdressSQL(orphan.Name, name))
		if err != nil {
			return err
		}
		if adopted > 0 { // otherwise another process of this inbox came first
			r.log().WarnContext(ctx, "tundish: adopted the messages in Options.AppDB of an earlier inbox at this path, which seems to be lost",
				"messages", adopted, "other", orphan.Name, "this", name)
		}
	}
	return nil
}

// keepAdopting repeats the calls of adopt that the write lock has interrupted, until ctx ends.
func (r *Relay) keepAdopting(ctx context.Context) {
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case <-r.adoptAgain:
			if r.adopt(ctx) != nil { // the database may be locked; a mover reports what lasts
				trySignal(r.adoptAgain)
				sleep(ctx, ownRowsInterval)
			}
		}
	}
}

// staysUnlocked waits for d, and reports whether the application's write lock was free at each try. Otherwise it
// returns after that try.
func (r *Relay) staysUnlocked(ctx context.Context, d time.Duration) bool {
	for range d / lockTryInterval {
		sleep(ctx, lockTryInterval)
		began := time.Now()
		if err := r.table.takeWriteLock(ctx); err != nil || time.Since(began) > freeLockTime {
			return false
		}
	}
	return true
}

// findOrphans returns the backlogs that the inbox may adopt, and warns of the others if need be.
func (r *Relay) findOrphans(ctx context.Context) ([]adoption.Backlog, error) {
	s, now, err := r.survey(ctx)
	if err != nil {
		return nil, err
	}
	r.warnOfOtherInboxes(ctx, s, now)
	return slices.DeleteFunc(s.backlogs, func(b adoption.Backlog) bool { return r.decide(b, now) != adoption.Adopt }), nil
}

// survey reads the application's database and the inbox's clock.
func (r *Relay) survey(ctx context.Context) (s survey, now int64, err error) {
	if now, err = r.inbox.Now(ctx); err == nil {
		s, err = r.table.survey(ctx)
	}
	return s, now, err
}

// decide applies [adoption.Decide] to this inbox. It leaves the inbox's own backlogs.
func (r *Relay) decide(b adoption.Backlog, now int64) adoption.Action {
	self := r.self.Load()
	if r.isTemporary || slices.Contains(self.names(), b.Name) {
		return adoption.Leave
	}
	return adoption.Decide(self.Identity, b, adoption.Arrival{Trace: self.firstTraces[b.Name], IsFirstDatabase: self.isInFirstDatabase}, now)
}

// answerNewcomers gives a sign of life if another inbox might otherwise adopt this one's rows.
func (r *Relay) answerNewcomers(ctx context.Context, s survey, own adoption.Backlog, now int64) error {
	for _, other := range s.members {
		arrival := adoption.Arrival{Trace: other.firstTraces[own.Name], IsFirstDatabase: true} // only the other inbox knows
		if other.ID != r.self.Load().ID && adoption.Decide(other.Identity, own, arrival, now) == adoption.Adopt {
			return r.table.giveSignOfLife(ctx, own.Name)
		}
	}
	return nil
}
