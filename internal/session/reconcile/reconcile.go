package reconcile

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	rules "github.com/tundish-go/tundish/internal/domain/session"
	"github.com/tundish-go/tundish/internal/recipes"
	"github.com/tundish-go/tundish/internal/session/git"
	"github.com/tundish-go/tundish/internal/session/process"
)

// Run is the one step that changes sessions and their bindings. It observes the desk, lets
// change alter it, and applies what the rules derive. change may return a session that has entered.
func (r *Reconciler) Run(ctx context.Context, in *app.Inbox, change func(context.Context, *rules.Desk) (*rules.Session, error)) error {
	return r.Records.Change(ctx, func(ctx context.Context) error {
		desk, watched := r.Observe(), map[*rules.Session][]rules.Upstream{}
		desk.Elsewhere = r.Marks.Sessions(func(_, id string) bool {
			return !strings.HasPrefix(id, roleMark) && !slices.ContainsFunc(desk.Open, func(s *rules.Session) bool { return MarkID(s) == id })
		})
		for _, s := range desk.Open {
			if s.Polled() {
				watched[s] = s.Branches()
			}
		}
		before := snapshotOf(desk)
		entered, err := change(ctx, desk)
		user := ""
		if err == nil && slices.ContainsFunc(desk.Open, func(s *rules.Session) bool { return len(s.Recipes) > 0 }) {
			user, err = r.User(ctx, in)
		}
		if err != nil {
			return err
		}
		plan := desk.Reconcile(user)
		if err = r.bind(ctx, in, plan, user); err == nil {
			err = r.close(plan)
		} else if len(plan.Close) > 0 {
			return err
		}
		for _, s := range desk.Open {
			if err = errors.Join(err, r.Records.SavePushes(s)); err == nil { // a push is kept even if the inbox is busy
				awaitPoll(ctx, in, s, watched[s])
				err = r.save(s, s == entered)
			}
			r.recordChanges(before, s, err == nil)
		}
		if err != nil || len(plan.Bind) == 0 {
			return err
		}
		return errors.Join(r.shareUser(ctx, in), r.tidy(ctx, in, desk))
	})
}

// Update is Run for a change to one session, unless that was closed. It renews s.
func (r *Reconciler) Update(ctx context.Context, in *app.Inbox, s *rules.Session, do func(context.Context, *rules.Desk, *rules.Session) error) error {
	stored := s
	err := r.Run(ctx, in, func(ctx context.Context, desk *rules.Desk) (*rules.Session, error) {
		i := slices.IndexFunc(desk.Open, func(open *rules.Session) bool { return open.Key == s.Key })
		if i < 0 {
			return nil, nil
		}
		stored = desk.Open[i]
		return nil, do(ctx, desk, stored)
	})
	if err == nil {
		*s = *stored
	}
	return err
}

// bind applies a plan to the inbox.
func (r *Reconciler) bind(ctx context.Context, in *app.Inbox, plan rules.Plan, user string) error {
	for _, name := range plan.Suspend {
		if err := in.CloseSession(ctx, name); err != nil {
			return err
		}
	}
	for _, b := range plan.Bind {
		var routes []inbox.Subscription
		for _, route := range b.Join {
			if recipe, ok := recipes.Find(route.Recipe); ok && recipe.HasBranch() {
				selects := inbox.DefaultRules(recipe.Queue)
				selects.Filter, selects.Template = recipe.Branch(route.Repo, route.Branch).Filter, recipe.TextFor(false)
				routes = append(routes, inbox.Route(user, route.Recipe, route.Repo, route.Branch, selects))
			}
		}
		if err := in.OpenSession(ctx, b.Name, routes, b.Keep...); err != nil {
			return err
		}
	}
	return nil
}

// close removes the records and marks of the sessions that a plan ends.
func (r *Reconciler) close(plan rules.Plan) error {
	for _, n := range plan.Evict {
		r.Remove(n.Name, n.ID)
	}
	for _, s := range plan.Close {
		hadEnded := !r.Alive(s)
		r.Remove(s.Name, MarkID(s))
		s.Worked, s.Working, s.Branch = time.Now().UnixMicro(), false, git.CheckedOut(s.Folder)
		if err := r.Records.Close(s); err != nil {
			return err
		}
		r.recordClosed(s, hadEnded)
	}
	return nil
}

func (r *Reconciler) save(s *rules.Session, entered bool) error {
	if err := r.Records.Save(s); err != nil || !entered {
		return err
	}
	if s.Named() {
		r.Add(s.Name, MarkID(s))
	}
	r.Records.Touch(s)
	r.Records.Link(s)
	return nil
}

// Sweep closes the sessions whose hosts have ended, so that they hold no retention and no
// branches (SES-8). What it cannot do at once is left to the next call.
func (r *Reconciler) Sweep(ctx context.Context, in *app.Inbox) {
	open := r.Records.Sessions()
	if slices.ContainsFunc(open, func(s *rules.Session) bool { return !r.Alive(s) }) {
		limit := time.Second
		if r.Server { // closing a session takes many round trips
			limit = 8 * time.Second
		}
		ctx, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		_ = r.Run(ctx, in, func(context.Context, *rules.Desk) (*rules.Session, error) { return nil, nil })
		return
	}
	var ids []string
	for _, s := range open {
		if s.Space == process.Namespace() {
			ids = append(ids, strconv.Itoa(s.Process))
		}
	}
	if len(open) > 0 {
		r.Records.MarkSwept(ids)
	}
}
