package session

import (
	"context"
	"encoding/json"
	"io"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Nobody watches a branch without a session, so its unread failure may have been fixed since.
// The news of such a branch waits until the poller has looked, and could withdraw it (WATCH-6).
const (
	doubtAge  = 30 // seconds after which a failure is in doubt
	doubtWait = 90 // the most seconds to wait for the poller
)

// doubtOldFailures is called when a session comes to a branch.
func (s *Record) doubtOldFailures(ctx context.Context, in *app.Inbox) {
	if s.doubt = 0; !s.polled() {
		return
	}
	now := time.Now().Unix()
	peek := app.Pull{
		Due: true, Subscriber: s.Name, ItemsOnly: true, Wants: s.isPollerRoute,
		Form: func(inbox.Plan) ([]byte, error) { return nil, errMail }, // leaves the items unread
		Whole: func(item inbox.Item) {
			var news struct{ Kind string }
			if json.Unmarshal(item.Payload, &news) == nil && news.Kind == "failed" && now-item.CreatedAt > doubtAge {
				s.doubt = int(now + doubtWait)
			}
		},
	}
	_, _ = in.Pull(ctx, peek, io.Discard) // the pull that follows reports errors
}

func (s *Record) isPollerRoute(sub inbox.Subscription) bool {
	return sub.Rules.Queue == inbox.WatchQueue && slices.Contains(s.routes, sub.Name)
}

// doubts reports whether the news of a subscription waits for the poller.
func (s *Record) doubts(sub inbox.Subscription) bool {
	return time.Now().Unix() < int64(s.doubt) && s.isPollerRoute(sub)
}

// Looked releases the news that has waited for a look at these branches.
func (r *Registry) Looked(ctx context.Context, branches []Upstream) {
	for _, s := range r.records(openFolder) {
		if s.doubt != 0 && slices.Contains(branches, s.upstream) {
			_ = r.update(ctx, s, func(_ context.Context, s *Record) error { s.doubt = 0; return nil }) // or else its time runs out
		}
	}
}
