package reconcile

import (
	"context"
	"errors"
	"slices"

	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
)

// UpdateClosing stores the pushes that have been found for a closing session since it was read, so
// that they are watched, appear in the history, and are known if the conversation is resumed.
// staysClosing says whether the poller must look at the session again.
func (r *Reconciler) UpdateClosing(ctx context.Context, s *rules.Session, staysClosing bool) error {
	return r.withClosing(ctx, s, func(stored *rules.Session) error {
		// The watch of an earlier push may have ended already, and must not begin again.
		added := slices.DeleteFunc(slices.Clone(s.Pushes.Branches), func(push rules.Push) bool {
			return slices.Contains(stored.Pushes.Branches, push)
		})
		if len(added) > 0 {
			if err := errors.Join(r.Records.AddLastPushes(s, added), r.Records.SavePast(s)); err != nil {
				return err
			}
		}
		for _, push := range added {
			r.addPushToHistory(s, push)
		}

		if staysClosing {
			return r.Records.SaveClosing(s)
		}
		return r.Records.RemoveClosing(s)
	})
}

// DropClosing ends the search for the last pushes of a closing session.
func (r *Reconciler) DropClosing(ctx context.Context, s *rules.Session) error {
	return r.withClosing(ctx, s, func(*rules.Session) error { return r.Records.RemoveClosing(s) })
}

// withClosing calls do with the stored record of a closing session, under the store's lock. It does
// nothing if that record is gone, or if the conversation has been resumed and closed again.
func (r *Reconciler) withClosing(ctx context.Context, s *rules.Session, do func(stored *rules.Session) error) error {
	return r.Records.WithLock(ctx, func(context.Context) error {
		stored := r.Records.ClosingRecord(s)
		if stored == nil || !stored.ClosedAt().Equal(s.ClosedAt()) {
			return nil
		}
		return do(stored)
	})
}
