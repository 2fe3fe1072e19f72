package session

import (
	"cmp"
	"context"
	"errors"
	"path/filepath"
	"time"

	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/lib/deadline"
	"github.com/tundish-go/tundish/cmd/internal/session/process"
	"github.com/tundish-go/tundish/cmd/internal/session/pushes"
	"github.com/tundish-go/tundish/cmd/internal/session/reconcile"
	"github.com/tundish-go/tundish/cmd/internal/session/workers"
)

// register stores a session that observeSession has returned, and returns its final record. isNew
// is false if the session is open already, and has only changed or switched conversations.
func (r *Registry) register(ctx context.Context, h *Hook, s *Record, isNew bool) (entered *Record, err error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()

	reconcile.Locate(s)
	a := rules.Arrival{Session: *s, Short: cmp.Or(h.Host.Sessions.ShortName, h.Host.Name), Subagent: h.Input.Subagent, Now: time.Now().UnixMicro()}
	a.Name, a.Role = h.role(), cmp.Or(h.As, h.Host.Name)
	a.ExpectsWaiter = isNew && h.expectsWaiter(s)
	if isNew && a.Name == "" && len(h.Recipes) > 0 {
		a.Recipes, a.Checkout = h.Recipes, r.Checkout(ctx, s.Folder)
	}

	err = h.Inbox(ctx, func(in *app.Internal) error {
		// This call may have to connect to a server, so it comes before LockNames, which makes
		// other new sessions wait.
		now, err := in.Now(ctx)
		if err != nil {
			return err
		}
		r.ReturnLostMail(ctx, in, time.Now()) // this session may read what a killed one has lost
		if goesOn := h.Input.Source == "resume" || h.Input.Source == "compact"; !goesOn {
			a.ConversationBegan = now
		}
		if a.Name == "" {
			a.Began += now
			defer r.LockNames(ctx)()
		}

		return r.Run(ctx, in, func(ctx context.Context, set *rules.KnownSessions) (_ *Record, err error) {
			entered, err = r.enter(ctx, in, h, set, a)
			return entered, err
		})
	})
	if err != nil && a.Name != "" { // a session with a role gets its mail even without a record
		s.Name, s.Key = a.Name, ""
		return s, nil
	}
	return entered, err
}

// enter adds an arriving conversation to set, after gathering the facts that
// [rules.KnownSessions.Enter] needs, and returns its session. If an open session has switched to
// this conversation, enter also saves the record of the previous conversation, carries its work
// journal over, and frees its jobs. It runs under the store's lock.
func (r *Registry) enter(ctx context.Context, in *app.Internal, h *Hook, set *rules.KnownSessions, a rules.Arrival) (_ *Record, err error) {
	var left Record
	known := set.InProcessOf(&a)
	if known != nil {
		left = *known
	}

	set.Elsewhere = append(set.Elsewhere, r.Siblings(a.Key)...)
	a.Last = r.lastRecord(h, &a.Session)
	var movedFrom *Record
	if known == nil && a.Last == nil {
		a.Continued, a.Last = r.predecessor(h, set.Open)
		movedFrom = cmp.Or(a.Continued, a.Last)
	}

	if a.Name == "" && set.NeedsName(&a) {
		user, err := r.User(ctx, in)
		if err != nil {
			return nil, err
		}
		if a.Stem, err = in.ReserveFolder(ctx, filepath.Base(a.Folder), user+a.Folder); err != nil {
			return nil, err
		}
	}

	// Enter changes known in place, so left keeps its earlier state.
	s := set.Enter(a)
	r.carrySavedMail(ctx, h, set, &left, movedFrom, s)
	if s == known && s.Conversation != left.Conversation {
		left.Pushes = rules.Pushes{} // the pushes stay with the session, not with its old conversation
		return s, errors.Join(r.Records.SavePast(&left), r.Records.CarryWork(&left, s), workers.Release(ctx, in, r.Records, &left))
	}

	// A waiter can register the session long before the first hook, and does not know the recipes.
	// So start with those of the last session of this name.
	if s != known && s.HasOwnName() && s.Recipes == nil {
		if last := r.Records.ClosedAs(s.Name); last != nil {
			s.Recipes = last.Recipes
		}
	}

	if a.Continued != nil {
		s.Recipes = a.Continued.Recipes
		r.Records.CarryJobs(a.Continued, s)
		return s, r.Records.CarryWork(a.Continued, s)
	}
	return s, nil
}

// End closes the session of a hook, because its host is about to exit or its app has unloaded the
// conversation.
func (r *Registry) End(ctx context.Context, in *app.Internal, h *Hook) error {
	if h.Host.ModeOf(h.Getenv) == host.Headless && !h.Input.Switches() {
		r.Records.EndScript(r.observeSession(h))
	}

	s := r.Records.ByConversation(h.Host.Name, h.Input.Conversation)
	isCurrentConversation := s != nil && s.Conversation == h.Input.Conversation
	if !isCurrentConversation || h.Input.Switches() || !r.ownsConversation(h, s) {
		return nil
	}
	// Codex also ends a conversation that a terminal has left with /clear, and gives no reason. So
	// the session of a terminal is closed only when its process ends (SES-8).
	if h.Host.Sessions.Detached && (!s.App || process.OfHost(h.Host, h.hostPID()).ID != s.Process) {
		return nil
	}

	if s.Polled() { // a poller in another container could not find the last push (WATCH-14.7)
		search, cancel := deadline.Half(ctx)
		defer cancel()
		_ = pushes.NewFinder(r.Reconciler).FindPushes(search, in, s) // the session is closed in any case
	}

	err := r.Update(ctx, in, s, func(_ context.Context, _ *rules.KnownSessions, s *Record) error {
		s.Ended = true
		return nil
	})
	r.ReturnLostMail(ctx, in, time.Now())
	return err
}
