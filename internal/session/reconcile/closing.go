package reconcile

import (
	"context"
	"slices"

	rules "github.com/tundish-go/tundish/internal/domain/session"
)

// UpdateClosing stores the pushes that have been found for a closing session since it was read, so
// that they are watched and appear in the history. If stays is false, the session is no longer
// closing. UpdateClosing does nothing if another process has removed or replaced the record.
func (r *Reconciler) UpdateClosing(ctx context.Context, s *rules.Session, stays bool) error {
	return r.Records.WithLock(ctx, func(context.Context) error {
		stored := r.Records.ClosingAs(s)
		if stored == nil || stored.WorkedAt != s.WorkedAt {
			return nil
		}

		// The watch of an earlier push may have ended already, and must not begin again.
		added := *s
		added.Pushes.Branches = slices.DeleteFunc(slices.Clone(s.Pushes.Branches), func(push rules.Push) bool {
			return slices.Contains(stored.Pushes.Branches, push)
		})
		if err := r.Records.AddClosedPushes(&added); err != nil {
			return err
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
