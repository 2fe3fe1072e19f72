package relay

import (
	"context"
	"slices"
	"time"

	"github.com/tundish-go/tundish/internal/domain/adoption"
)

// answerTime is how long an inbox waits for a sign of life before it takes another for lost. A running
// program with waiting rows gives one within ownRowsInterval.
const answerTime = 3 * time.Second

// prepare registers the inbox, and adopts the rows of a lost predecessor. Once that has succeeded, it does
// nothing.
func (r *Relay) prepare(ctx context.Context) error {
	select {
	case r.preparing <- struct{}{}:
		defer func() { <-r.preparing }()
	case <-ctx.Done():
		return wrapTableError("read", ctx.Err())
	}
	if r.isPrepared {
		return nil
	}
	err := r.register(ctx)
	if err == nil {
		err = r.adopt(ctx)
	}
	r.isPrepared = err == nil
	return err
}

func (r *Relay) adopt(ctx context.Context) error {
	orphans, err := r.findOrphans(ctx)
	if err != nil || len(orphans) == 0 {
		return err
	}
	sleep(ctx, answerTime)
	if orphans, err = r.findOrphans(ctx); err != nil {
		return err
	}
	for _, orphan := range orphans {
		name := r.member.Load().name
		adopted, err := r.table.exec(ctx, "update", `UPDATE tundish_relay SET inbox = ? WHERE inbox = ?`, name, orphan.Name)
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

// decide applies [adoption.Decide] to this inbox. It leaves the inbox's own backlog.
func (r *Relay) decide(b adoption.Backlog, now int64) adoption.Action {
	self := r.member.Load()
	if b.Name == self.name {
		return adoption.Leave
	}
	return adoption.Decide(r.self, b, self.firstTraces[b.Name], now)
}

// answerNewcomers gives a sign of life if another inbox would otherwise adopt this one's rows.
func (r *Relay) answerNewcomers(ctx context.Context, s survey, own adoption.Backlog, now int64) error {
	for _, other := range s.members {
		if other.ID != r.self.ID && adoption.Decide(other.Identity, own, other.firstTraces[own.Name], now) == adoption.Adopt {
			return r.table.giveSignOfLife(ctx, own.Name)
		}
	}
	return nil
}
