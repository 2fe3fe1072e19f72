package session

import (
	"context"
	"time"

	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
)

// DueWakeUps returns the Unix seconds at which mail that is held back will wake an open session, such as the
// end of its usage limit.
func (r *Registry) DueWakeUps(ctx context.Context, overview app.Overview, now time.Time) (times []int64) {
	unread := unreadBy(overview)
	for _, s := range r.BlockedSessions(ctx, overview, now) {
		endsByItself := !s.Until.IsZero() && s.Reason != rules.FolderGone
		hasMail := len(unread[s.Name])+len(unread[s.Role]) > 0 || r.savedMail(&s.Record, now).Wakes(nil)
		if endsByItself && hasMail {
			times = append(times, s.Until.Unix())
		}
	}
	return times
}
