package session

import (
	"time"

	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/shell"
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
