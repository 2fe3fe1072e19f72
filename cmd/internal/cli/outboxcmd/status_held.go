package outboxcmd

import (
	"context"

	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
	rules "github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// maxExaminedPrompts is how many of the oldest pending prompts a summary reads, so that its cost stays flat.
const maxExaminedPrompts = 1000

// heldSession is a session that waits for a prompt whose receiver was unavailable (OUT-2.4).
type heldSession struct {
	WorkspaceID string `json:"workspaceID"`
	SessionID   string `json:"sessionID"`
	EntryID     string `json:"entryID"` // the prompt that the others wait for
}

// readHeldSessions returns the sessions that are held back, the oldest prompt first.
func readHeldSessions(ctx context.Context, view service.OutboxView) (sessions []heldSession, err error) {
	isListed := map[rules.Lane]bool{}
	query := storage.EntryQuery{Status: rules.StatusPending, Limit: maxExaminedPrompts, HeadsOnly: true}
	_, err = view.Walk(ctx, query, func(p service.DiagnosedPrompt) {
		if p.HoldsBack() && !isListed[p.Lane()] {
			isListed[p.Lane()] = true
			sessions = append(sessions, heldSession{p.WorkspaceID, p.SessionID, p.ID})
		}
	})
	return sessions, err
}

// fields returns the session's line of the summary.
func (h heldSession) fields() []string {
	return []string{"held_back", domain.Escape(h.WorkspaceID), domain.Escape(h.SessionID), domain.Escape(h.EntryID)}
}
