package reconcile

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/recipes"
	"github.com/tundish-go/tundish/cmd/internal/session/git"
	"github.com/tundish-go/tundish/cmd/internal/session/process"
	"github.com/tundish-go/tundish/cmd/internal/session/workers"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Run is the only step that opens or closes sessions and changes their bindings. Under the store's
// lock, it observes the sessions, lets change modify them, and applies the plan that
// [rules.KnownSessions.Reconcile] derives from them. If change has added a conversation with
// [rules.KnownSessions.Enter], it must return that conversation's session, and otherwise nil.
func (r *Reconciler) Run(ctx context.Context, in *app.Internal, change func(context.Context, *rules.KnownSessions) (*rules.Session, error)) error {
	return r.withBothLocks(ctx, in, func(ctx context.Context) error {
		set := r.Observe()
		set.Elsewhere = r.namedNeighbors(set.Open)
		polledBefore := map[*rules.Session][]rules.Upstream{}
		for _, s := range set.Open {
			if s.Polled() {
				polledBefore[s] = s.Branches()
			}
		}
		before := snapshotOf(set)

		entered, err := change(ctx, set)
		if err != nil {
			return err
		}
		user := "" // only branch subscriptions need the id
		if slices.ContainsFunc(set.Open, func(s *rules.Session) bool { return len(s.Recipes) > 0 }) {
			if user, err = r.User(ctx, in); err != nil {
				return err
			}
		}

		plan := set.Reconcile(user)
		err = r.bind(ctx, in, plan, user)
		if err == nil {
			err = r.close(plan)
		} else if len(plan.Close) > 0 {
			return err // the ended sessions keep their records, so the next Run closes them
		}

		// After an error, as from a busy inbox, the pushes are still saved, but not the records.
		for _, s := range set.Open {
			err = errors.Join(err, r.Records.SavePushes(s))
			if err == nil {
				awaitPoll(ctx, in, s, polledBefore[s])
				err = r.save(s, s == entered)
			}
			r.recordChanges(before, s, err == nil)
		}
		if err != nil || len(plan.Bind) == 0 {
			return err
		}
		return errors.Join(r.backUpUserID(ctx, in), r.tidy(ctx, in, set))
	})
}

// namedNeighbors returns the sessions with an automatic name that have a lock file, but are not among
// the open records.
func (r *Reconciler) namedNeighbors(open []*rules.Session) []rules.Neighbor {
	return r.LockFiles.Sessions(func(_, id string) bool {
		hasID := func(s *rules.Session) bool { return LockFileID(s) == id }
		return !strings.HasPrefix(id, rolePrefix) && !slices.ContainsFunc(open, hasID)
	})
}

// Update calls Run with a change to one session, and copies the result to s. It skips do if the
// session has been closed.
func (r *Reconciler) Update(ctx context.Context, in *app.Internal, s *rules.Session, do func(context.Context, *rules.KnownSessions, *rules.Session) error) error {
	stored := s
	err := r.Run(ctx, in, func(ctx context.Context, set *rules.KnownSessions) (*rules.Session, error) {
		i := slices.IndexFunc(set.Open, func(open *rules.Session) bool { return open.Key == s.Key })
		if i < 0 {
			return nil, nil
		}
		stored = set.Open[i]
		return nil, do(ctx, set, stored)
	})
	if err == nil {
		*s = *stored
	}
	return err
}

// bind applies a plan to the inbox. That includes freeing the jobs of the sessions that it closes.
func (r *Reconciler) bind(ctx context.Context, in *app.Internal, plan rules.Plan, user string) error {
	for _, s := range plan.Close {
		if err := workers.Release(ctx, in, r.Records, s); err != nil {
			return err
		}
	}
	for _, name := range plan.Suspend {
		if err := in.CloseSession(ctx, name); err != nil {
			return err
		}
	}

	for _, b := range plan.Bind {
		var subscriptions []inbox.Subscription
		for _, subscription := range b.Join {
			recipe, ok := recipes.Find(subscription.Recipe)
			if !ok || !recipe.HasBranch() {
				continue
			}
			stored, err := subscriptionFor(ctx, in, user, subscription, recipe)
			if err != nil {
				return err
			}
			subscriptions = append(subscriptions, stored)
		}

		if err := in.OpenSession(ctx, b.Name, subscriptions, b.Keep...); err != nil {
			return err
		}
	}
	return nil
}

// close removes the records and the lock files of the sessions that a plan ends.
func (r *Reconciler) close(plan rules.Plan) error {
	for _, n := range plan.Evict {
		r.RemoveSession(n.Name, n.ID)
	}
	for _, s := range plan.Close {
		hadEnded := !r.Alive(s)
		r.RemoveSession(s.Name, LockFileID(s))
		s.Branch = git.CheckedOut(s.Folder)
		if err := r.Records.CloseSession(s); err != nil {
			return err
		}
		r.recordClosed(s, hadEnded)
	}
	return nil
}

// save stores a record. For a session that has just entered, it also creates the lock file and the
// link from its conversation.
func (r *Reconciler) save(s *rules.Session, entered bool) error {
	if err := r.Records.Save(s); err != nil || !entered {
		return err
	}
	if s.HasOwnName() {
		r.AddSession(s.Name, LockFileID(s))
	}
	r.Records.Touch(s)
	r.Records.Link(s)
	return nil
}

// Sweep closes the sessions whose hosts have ended, so that they neither hold back retention nor
// keep their branches (SES-8). Whatever it cannot finish quickly is left to the next call.
func (r *Reconciler) Sweep(ctx context.Context, in *app.Internal) {
	open := r.Records.Sessions()
	if slices.ContainsFunc(open, func(s *rules.Session) bool { return !r.Alive(s) }) {
		limit := time.Second
		if r.Server { // closing a session takes many round trips
			limit = 8 * time.Second
		}
		ctx, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		_ = r.Run(ctx, in, func(context.Context, *rules.KnownSessions) (*rules.Session, error) { return nil, nil })
		return
	}

	var ids []string
	for _, s := range open {
		if s.PIDNamespace == process.PIDNamespace() {
			ids = append(ids, strconv.Itoa(s.Process))
		}
	}
	if len(open) > 0 {
		r.Records.MarkSwept(ids)
	}
}
