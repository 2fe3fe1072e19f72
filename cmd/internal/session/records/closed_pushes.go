package records

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/domain"
)

// ClosedPushes returns the stored pushes of closed sessions. The result may include expired pushes,
// which [session.ClosedPushes.Recent] leaves out.
func (r *Store) ClosedPushes() (pushes session.ClosedPushes) {
	_ = json.Unmarshal([]byte(r.read(closedPushesFile)), &pushes) // without the file there are none
	for i, push := range pushes {
		pushes[i].Upstream = r.Resolve(push.Upstream)
	}
	return pushes
}

// EditClosedPushes replaces the stored pushes with what edit returns. It takes the store's lock only
// if they change, so it may call edit twice.
func (r *Store) EditClosedPushes(ctx context.Context, edit func(session.ClosedPushes) session.ClosedPushes) error {
	if slices.Equal(edit(r.ClosedPushes()), r.ClosedPushes()) {
		return nil
	}
	return r.WithLock(ctx, func(context.Context) error { return r.saveClosedPushes(edit(r.ClosedPushes())) })
}

// AddLastPushes stores pushes that were found after their session was closed. The caller must hold
// the store's lock.
func (r *Store) AddLastPushes(s *session.Session, last []session.Push) error {
	return r.saveClosedPushes(r.ClosedPushes().WithLast(s, last, time.Now().Unix()))
}

// addClosedPushes stores the pushes of a session that is being closed. The caller holds the lock.
func (r *Store) addClosedPushes(s *session.Session) error {
	before := r.ClosedPushes()
	after := before.With(s, time.Now().Unix())
	if slices.Equal(before, after) {
		return nil
	}
	return r.saveClosedPushes(after)
}

func (r *Store) saveClosedPushes(pushes session.ClosedPushes) error {
	return r.replace(r.file(closedPushesFile), []byte(domain.JSON(pushes)))
}

// ClaimLook reports whether the caller may poll the closed pushes now. It says yes at most once in an
// interval, however many processes ask.
func (r *Store) ClaimLook(ctx context.Context, interval time.Duration) bool {
	return r.claimOncePer(ctx, lookedFile, interval)
}
