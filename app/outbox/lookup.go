package outbox

import (
	"cmp"
	"context"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// Fate is the result of [Service.Lookup]. Its State field reports what happened to the prompt. The other fields are:
//
//	ID          string     the entry's id; empty if the prompt is unknown
//	AcceptedAt  time.Time
//	EndedAt     time.Time  when the prompt was delivered or dismissed
//	Entry       *Entry     as List returns it; nil unless the prompt is waiting
type Fate = outbox.Fate

// State describes what happened to a prompt.
type State = outbox.State

// The values of State.
const (
	StateWaiting   = outbox.StateWaiting // still in the outbox; if it has StatusError, a person must resolve it
	StateDelivered = outbox.StateDelivered
	StateDismissed = outbox.StateDismissed
	StateUnknown   = outbox.StateUnknown // never accepted, or no longer remembered
)

// Lookup reports what happened to the prompt that was passed to [Service.Accept] with the given client message id. It
// is read-only and returns the same answer in every process that uses the database, so a client can poll it (OUT-9.4).
//
// A prompt is remembered for Config.DedupeTTL (one day by default) after it is delivered or dismissed. An unknown id is
// not an error. If a name is empty or invalid, Lookup returns ErrInvalid.
func (s *Service) Lookup(ctx context.Context, workspaceID, sessionID, clientMessageID string) (Fate, error) {
	err := cmp.Or(
		domain.CheckLabel("workspace", workspaceID), domain.CheckLabel("session", sessionID),
		domain.CheckLabel("client message id", clientMessageID),
	)
	if err != nil {
		return Fate{}, err
	}

	var fate Fate
	lane := outbox.Lane{Workspace: workspaceID, Session: sessionID}
	err = s.view(ctx, storage.OutboxScope{Lane: lane}, func(r storage.OutboxReader) (err error) {
		fate, err = s.readFate(r, lane, clientMessageID)
		return err
	})
	if err != nil {
		return Fate{}, err
	}
	return fate, nil
}

func (s *Service) readFate(r storage.OutboxReader, lane outbox.Lane, clientMessageID string) (Fate, error) {
	record, isKnown, err := r.Dedupe(lane, clientMessageID)
	switch {
	case err != nil:
		return Fate{}, err
	case !isKnown:
		return Fate{State: StateUnknown}, nil
	case record.Final != "":
		return record.Fate(nil), nil
	}

	entries, err := s.readEntries(r, storage.EntryQuery{Workspace: lane.Workspace, Session: lane.Session})
	if err != nil {
		return Fate{}, err
	}
	s.setBlockers(entries)
	return record.Fate(entries), nil
}
