package reconcile

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/lib/deadline"
	"github.com/tundish-go/tundish/cmd/internal/session/git"
	"github.com/tundish-go/tundish/domain/inbox"
)

// gitRetry is the pause after git has failed or was too slow. The branch's news waits meanwhile.
const gitRetry = 15 * time.Second

// MayHaveMoved reports whether the worktree of a session may be on another branch than its record says.
func MayHaveMoved(s *rules.Session) bool {
	if len(s.Recipes) == 0 {
		return false
	}
	if s.GitFiles == nil || git.Fingerprint(s.GitFiles) != s.Fingerprint {
		return true
	}
	return s.RetryAt != 0 && time.Now().Unix() >= s.RetryAt
}

// Checkout runs git to find the remote branch to which the worktree in folder would push. If git
// fails, the result's GitError says why.
func (r *Reconciler) Checkout(ctx context.Context, folder string) (c rules.Checkout) {
	ctx, cancel := deadline.Half(ctx)
	defer cancel()
	c.GitFiles = git.UpstreamFiles(folder, r.Home)
	c.Fingerprint = git.Fingerprint(c.GitFiles)                 // before git reads them, so that a change meanwhile is noticed
	if _, isWorktree := git.RepositoryOf(folder); !isWorktree { // git before 2.38 cannot be told to ignore a bare repository
		return c
	}
	upstream, err := git.UpstreamOf(ctx, r.Lookup, folder)
	if err != nil {
		isFailure := !errors.Is(err, git.ErrNoServer) && git.CheckedOut(folder) != "" // having no server or no branch is normal
		if isFailure {
			c.GitError, c.RetryAt = errors.Unwrap(err).Error(), time.Now().Add(gitRetry).Unix()
		}
		return c
	}
	c.Upstream = r.Records.Resolve(upstream)
	return c
}

// SubscribeToBranch subscribes a session to the named recipes, for the branch that its worktree is
// on (SES-9).
func (r *Reconciler) SubscribeToBranch(ctx context.Context, in *app.Internal, s *rules.Session, names []string) error {
	var c rules.Checkout
	if len(names) > 0 {
		c = r.Checkout(ctx, s.Folder)
	}
	return r.Update(ctx, in, s, func(_ context.Context, set *rules.KnownSessions, s *rules.Session) error {
		set.CheckOut(s, names, c)
		return nil
	})
}

// Resubscribe is a cheaper form of SubscribeToBranch for waiters. A change of git's settings makes
// [MayHaveMoved] true for all sessions of a repository at once, although most are still on the same
// branch. For such a session, Resubscribe updates only the record and not the inbox, unless another
// session shares its folder.
func (r *Reconciler) Resubscribe(ctx context.Context, in *app.Internal, s *rules.Session) error {
	c := r.Checkout(ctx, s.Folder)
	sharesFolder := func(other *rules.Session) bool { return other.Key != s.Key && other.Folder == s.Folder }
	if c.Upstream != s.Upstream || c.GitError != s.GitError || slices.ContainsFunc(r.Records.Sessions(), sharesFolder) {
		return r.Update(ctx, in, s, func(_ context.Context, set *rules.KnownSessions, s *rules.Session) error {
			set.CheckOut(s, s.Recipes, c)
			return nil
		})
	}
	return r.Edit(ctx, s, func(stored *rules.Session) error {
		if stored.Upstream == c.Upstream { // otherwise a hook has moved the session meanwhile
			stored.Checkout = c
		}
		return nil
	})
}

// Rebind recreates a session's subscriptions in the inbox, after the database was deleted or
// replaced.
func (r *Reconciler) Rebind(ctx context.Context, in *app.Internal, s *rules.Session) error {
	return r.Update(ctx, in, s, func(ctx context.Context, _ *rules.KnownSessions, s *rules.Session) error {
		now, err := in.Now(ctx)
		s.Rebind = true
		s.Pushes.Reset(now)
		return err
	})
}

// awaitPoll holds back a session's news until the next poll, if the session has a new branch whose
// unread news includes an old failure. The build may have passed since. watched lists the branches
// that the session had before.
func awaitPoll(ctx context.Context, in *app.Internal, s *rules.Session, watched []rules.Upstream) {
	isNew := func(branch rules.Upstream) bool { return !slices.ContainsFunc(watched, branch.Same) }
	if !s.Polled() || !slices.ContainsFunc(s.Branches(), isNew) {
		return
	}
	news := app.Pull{
		Due: true, Subscriber: s.Name, ItemsOnly: true,
		Wants: func(sub inbox.Subscription) bool {
			return sub.Rules.Queue == inbox.WatchQueue && slices.Contains(s.BranchSubscriptions, sub.Name)
		},
	}

	// An error leaves the offer empty, and the pull that follows reports it.
	unread, _ := in.Preview(ctx, news)
	if unread.IsPartial { // the news may be behind a long backlog about other branches
		unread, _ = in.Advance(ctx, news)
	}
	for _, item := range unread.Items {
		s.NoteUnreadNews(item, time.Now().Unix())
	}
}
