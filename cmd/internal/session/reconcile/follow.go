package reconcile

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/recipes"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Follow subscribes a session to each branch that it has pushed and that has unread news, and
// unsubscribes it from its other pushed branches.
func (r *Reconciler) Follow(ctx context.Context, in *app.Internal, s *rules.Session) error {
	next, err := r.follow(ctx, in, s, s.Pushes)
	if err != nil {
		return err
	}
	return r.saveProgress(ctx, s, next)
}

// maxUnsaved is how long a Follower keeps its progress only in memory. After a crash, the next
// process scans the items of that period again.
const maxUnsaved = 5 * time.Minute

// Follower does the work of [Reconciler.Follow] for one session in a long-running process. All
// waiters see each new item at the same moment, and most items are about other branches. So a
// Follower remembers in memory how far it has scanned, and takes no lock for such items (WAKE-2.8).
// Its zero value is ready to use.
type Follower struct {
	stored, ahead rules.Pushes // the pushes as stored, and with the progress since then
	saved         time.Time    // when the two were last equal
}

// Follow is like [Reconciler.Follow]. But if the new items change none of the session's branches,
// it saves how far it has scanned only once every maxUnsaved.
func (f *Follower) Follow(ctx context.Context, r *Reconciler, in *app.Internal, s *rules.Session) error {
	if !s.Pushes.Equal(f.stored) {
		f.ahead = s.Pushes
	}
	if s.Pushes.Equal(f.ahead) {
		f.saved = time.Now()
	}
	next, err := r.follow(ctx, in, s, f.ahead)
	if err != nil {
		return err
	}
	if time.Since(f.saved) > maxUnsaved {
		err = r.saveProgress(ctx, s, next)
	}
	f.stored, f.ahead = s.Pushes, next
	return err
}

// follow scans the items after the positions in from. If they change one of the session's pushed
// branches, it stores the change and updates the bindings. It returns the session's pushes with the
// new positions, which it may not have saved.
func (r *Reconciler) follow(ctx context.Context, in *app.Internal, s *rules.Session, from rules.Pushes) (rules.Pushes, error) {
	if len(s.Pushes.Branches) == 0 || len(s.Recipes) == 0 {
		return s.Pushes, nil
	}
	before, ahead := s.Pushes, *s
	ahead.Pushes = from
	next, bound, err := r.readNews(ctx, in, &ahead) // without the lock, because usually nothing changes
	bindingsAreCurrent := bound && s.HasPushes      // a stored record may lack HasPushes
	if err != nil || bindingsAreCurrent && slices.Equal(next.Branches, before.Branches) {
		return next, err
	}

	err = r.Update(ctx, in, s, func(ctx context.Context, _ *rules.KnownSessions, s *rules.Session) (err error) {
		if !s.Pushes.Equal(before) {
			next, _, err = r.readNews(ctx, in, s)
		}
		s.Pushes = next
		return err
	})
	return s.Pushes, err
}

// saveProgress stores which items a session has scanned, unless another process has changed its
// pushes meanwhile. No binding depends on the progress, so it does not need Run.
func (r *Reconciler) saveProgress(ctx context.Context, s *rules.Session, next rules.Pushes) error {
	if next.Equal(s.Pushes) {
		return nil
	}
	return r.Records.WithLock(ctx, func(context.Context) error {
		if stored := r.Records.Pushes(s); !stored.Equal(s.Pushes) {
			return nil
		}
		s.Pushes = next
		return r.Records.SavePushes(s)
	})
}

// readNews returns a copy of a session's pushes, updated with which branches have unread news now.
// bound is false if the session lacks one of the subscriptions of a branch with unread news.
func (r *Reconciler) readNews(ctx context.Context, in *app.Internal, s *rules.Session) (next rules.Pushes, bound bool, err error) {
	now, err := in.Now(ctx)
	next, bound = s.Pushes.Clone(), true
	if err != nil {
		return next, bound, err
	}

	var read []rules.Upstream
	if next.HasUnread() {
		read, bound = r.fullyReadBranches(ctx, in, s)
	}
	next.MarkRead(read, now)

	var queues []string
	for _, recipe := range s.Recipes {
		queues = append(queues, recipes.QueueOf(recipe))
	}
	since := next.Since
	for _, queue := range slices.Compact(queues) {
		err = errors.Join(err, in.List(ctx, app.List{Queue: queue, Since: since, Limit: -1}, func(v app.ItemView) error {
			next.NoteItem(v.Item, now)
			return nil
		}))
	}
	return next, bound, err
}

// fullyReadBranches returns the pushed branches that a session is bound to, provided that none of
// them has unread news. bound is as in readNews.
func (r *Reconciler) fullyReadBranches(ctx context.Context, in *app.Internal, s *rules.Session) (read []rules.Upstream, bound bool) {
	user, branches := r.Records.User(), map[string]rules.Upstream{}
	bound = true
	for _, push := range s.Pushes.Branches {
		for _, recipe := range s.Recipes {
			if push.Unread {
				subscription := rules.BranchSubscription{Recipe: recipe, Upstream: push.Upstream}.Name(user)
				branches[subscription], bound = push.Upstream, bound && slices.Contains(s.BranchSubscriptions, subscription)
			}
		}
	}

	watcher, err := in.Watch(app.Pull{Due: true, Subscriber: s.Name, ItemsOnly: true, Wants: func(sub inbox.Subscription) bool {
		branch, wanted := branches[sub.Name]
		if wanted {
			read = append(read, branch)
		}
		return wanted
	}})
	if err != nil {
		return nil, bound
	}
	if pending, err := watcher.Look(ctx); err != nil || pending.Items > 0 || pending.Partial {
		return nil, bound
	}
	return read, bound
}
