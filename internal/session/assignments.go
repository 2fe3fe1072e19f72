package session

import (
	"slices"
	"time"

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

// Availability reports whether an open session is at work, and if not, whether something keeps mail
// from waking it for more than a moment.
func (r *Registry) Availability(s *Record, now time.Time) (isBusy, cannotWake bool) {
	agentHost, _ := host.Find(s.Host)
	f := r.observeFacts(agentHost, s, nil, r.observeWaiter(agentHost, s), now)
	f.PausedUntil = r.pausedUntil(s, now)
	passing := []rules.Reason{"", rules.Batched, rules.NoticeSent, rules.AwaitsRepeat}
	isBusy = f.Busy || r.traces.Activity(s).HasBusySubagent
	return isBusy, !isBusy && !slices.Contains(passing, r.blockerFor(f, mailboxOf(s)).Reason)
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
