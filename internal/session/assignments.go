package session

import (
	"context"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	rules "github.com/tundish-go/tundish/internal/domain/session"
	"github.com/tundish-go/tundish/internal/host"
	"github.com/tundish-go/tundish/internal/shell"
)

// Assignments returns the branches that tundish watch polls for this user, each with the session
// that is responsible for it. A session whose host has ended counts as closed, even if Sweep has
// not closed it yet.
func (r *Registry) Assignments(now time.Time) []rules.Assignment {
	var living rules.KnownSessions
	closed := r.Records.ClosedPushes()
	for _, s := range r.Records.Sessions() {
		switch {
		case !s.Polled():
		case r.Alive(s):
			living.Open = append(living.Open, s)
		default:
			closed = closed.With(s, now.Unix())
		}
	}
	return living.Assignments(closed, now.Unix())
}

// Availability says whether an open session works, or will go back to work without its user.
type Availability struct {
	IsBusy     bool
	CannotWake bool // it rests, and something keeps mail from waking it for more than a moment
	MayGoOn    bool // its turn has ended, but its host still works, or mail that is held back will wake it
}

// Availability observes an open session. It reads the inbox only while wake-ups are held back, because other
// mail is delivered at once.
func (r *Registry) Availability(ctx context.Context, in *app.Inbox, s *Record, now time.Time) Availability {
	agentHost, _ := host.Find(s.Host)
	f := r.observeFacts(agentHost, s, nil, r.observeWaiter(agentHost, s), now)
	f.PausedUntil = r.pausedUntil(s, now)
	if f.Busy || r.traces.Activity(s).HasBusySubagent {
		return Availability{IsBusy: true}
	}
	if r.traces.GoesOnAfterStop(s) {
		return Availability{MayGoOn: true}
	}
	passing := []rules.Reason{rules.Batched, rules.NoticeSent, rules.AwaitsRepeat}
	if reason := r.blockerFor(f, mailboxOf(s)).Reason; reason != "" && !slices.Contains(passing, reason) {
		return Availability{CannotWake: true}
	}

	only := f.Waiter.Only
	f.Waiter.Only = nil
	leastUrgent := inbox.Subscription{}
	isHeldBack := slices.Contains(passing, r.blockerFor(f, leastUrgent).Reason)
	return Availability{MayGoOn: isHeldBack && r.hasWakingMail(ctx, in, s, only, now)}
}

// ResumeCommand returns the line for a shell that resumes the conversation of a closed session, or ""
// if its host has no such command.
func ResumeCommand(push rules.ClosedPush) string {
	h, _ := host.Find(push.AgentHost)
	resume := h.Sessions.Resume
	if resume == "" || push.Conversation == "" {
		return ""
	}
	return "cd " + shell.Quote(push.Folder) + " && " + resume + " " + shell.Quote(push.Conversation)
}
