package reconcile

import (
	"context"
	"errors"
	"slices"

	rules "github.com/tundish-go/tundish/internal/domain/session"
)

// UpdateClosing stores the pushes that have been found for a closing session since it was read, so
// that they are watched, appear in the history, and are known if the conversation is resumed. If
// stays is false, the session is then no longer closing. UpdateClosing does nothing if another
// process has removed or replaced the record.
func (r *Reconciler) UpdateClosing(ctx context.Context, s *rules.Session, stays bool) error {
	return r.Records.WithLock(ctx, func(context.Context) error {
		stored := r.Records.ClosingRecord(s)
		if stored == nil || stored.WorkedAt != s.WorkedAt {
			return nil
		}

		// The watch of an earlier push may have ended already, and must not begin again.
		added := *s
		added.Pushes.Branches = slices.DeleteFunc(slices.Clone(s.Pushes.Branches), func(push rules.Push) bool {
			return slices.Contains(stored.Pushes.Branches, push)
		})
		if len(added.Pushes.Branches) > 0 {
			if err := errors.Join(r.Records.AddClosedPushes(&added), r.Records.SavePast(s)); err != nil {
				return err
			}
		}
		for _, push := range added.Pushes.Branches {
			r.addPushToHistory(s, push)
		}

		if stays {
			return r.Records.SaveClosing(s)
		}
		return r.Records.RemoveClosing(s)
	})
}

// DropClosing ends the search for the last pushes of a closing session.
func (r *Reconciler) DropClosing(ctx context.Context, s *rules.Session) error {
	return r.Records.WithLock(ctx, func(context.Context) error { return r.Records.RemoveClosing(s) })
}
