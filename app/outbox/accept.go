package outbox

import (
	"context"
	"encoding/json"
	"errors"
	"runtime"
	"slices"

	"github.com/tundish-go/tundish/app/internal/group"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// Accept stores a prompt for a session. It returns the entry after the entry is on
// disk. If the lane knows the clientMessageID, the error is a *Duplicate that names the
// first entry, also if the lane is full. A full lane returns ErrCapped, and invalid
// input ErrInvalid. UserID, clientMessageID and model may be empty (OUT-1). Concurrent
// calls may share a commit. A Run of the same Service delivers the entry at once, and others
// hear of it within 100 ms.
func (s *Service) Accept(ctx context.Context, workspaceID, sessionID, userID, clientMessageID, text string, model json.RawMessage) (*Entry, error) {
	a := outbox.Acceptance{
		Lane: outbox.Lane{Workspace: workspaceID, Session: sessionID}, UserID: userID,
		ClientMessageID: clientMessageID, Text: text, Model: model,
	}
	if err := a.Check(); err != nil {
		return nil, err
	}
	call := &acceptCall{Acceptance: a, digest: a.Digest()}
	err := s.commitAccept(ctx, call)
	entry := call.entry
	var duplicate *Duplicate
	switch {
	case err == nil:
	case errors.As(err, &duplicate):
		return nil, duplicate
	case errors.Is(err, ErrCapped):
		return nil, ErrCapped
	case entry.ID != "" && mayBeStored(err) && s.laneHasEntry(ctx, entry.Lane(), func(e Entry) bool { return e.ID == entry.ID }):
	default:
		return nil, err
	}
	s.notifyWorkers(entry.Lane())
	s.log.Debug("accepted", "entry", entry.ID, "workspace", workspaceID, "session", sessionID)
	return &entry, nil
}

// acceptCall is one call of Accept on its way to a commit.
type acceptCall struct {
	outbox.Acceptance
	digest  string
	entry   Entry // as it was last given to the store
	refusal error // why a shared transaction has left it out
}

// commitAccept stores one prompt, together with others if the store can do that (OUT-1.9).
func (s *Service) commitAccept(ctx context.Context, c *acceptCall) error {
	if s.accepts == nil {
		return s.store.UpdateLane(ctx, c.Lane, func(w storage.LaneWriter) error { return s.admit(w, c) })
	}
	if err := s.accepts.Do(ctx, c, 1, len(c.Text)+len(c.Model)); err != nil {
		return err
	}
	return c.refusal
}

// newAcceptGroup returns the group in which accepts share the commits of store. A duplicate
// or a full lane writes nothing, and so does not fail the others.
func (s *Service) newAcceptGroup(store storage.OutboxBatcher) *group.Group[*acceptCall] {
	commit := func(ctx context.Context, take func() []*acceptCall) (rolledBack bool, err error) {
		err = store.UpdateLanes(ctx, func(open func(outbox.Lane) storage.LaneWriter) error {
			rolledBack = true
			runtime.Gosched() // callers of the last commit may be about to join, and else take turns with the others
			for _, c := range take() {
				c.refusal = s.admit(open(c.Lane), c)
				_, duplicate := errors.AsType[*Duplicate](c.refusal)
				if c.refusal != nil && !duplicate && !errors.Is(c.refusal, ErrCapped) {
					return c.refusal
				}
			}
			rolledBack = false
			return nil
		})
		return rolledBack, err
	}
	return &group.Group[*acceptCall]{Commit: commit}
}

// admit stores a prompt in its lane, if the rules allow it.
func (s *Service) admit(w storage.LaneWriter, c *acceptCall) error {
	facts, err := loadAcceptFacts(w, c.Acceptance)
	if err != nil {
		return err
	}
	now := s.now()
	c.ID = newEntryID(now)
	if c.entry, err = s.config.Admit(c.Acceptance, facts, now); err != nil {
		return err
	}
	if err := w.Insert(c.entry); err != nil || c.ClientMessageID == "" {
		return err
	}
	return w.PutDedupe(outbox.Dedupe{
		Lane: c.Lane, ClientMessageID: c.ClientMessageID, EntryID: c.ID, Digest: c.digest, AcceptedAt: now,
	})
}

func loadAcceptFacts(w storage.LaneReader, a outbox.Acceptance) (outbox.Facts, error) {
	var facts outbox.Facts
	if a.ClientMessageID != "" {
		record, ok, err := w.Dedupe(a.ClientMessageID)
		if err != nil {
			return facts, err
		}
		if ok {
			facts.Dedupe = &record
			first, ok, err := w.Entry(record.EntryID)
			if err != nil {
				return facts, err
			}
			if ok {
				facts.Status = first.Status
			}
		}
	}
	var err error
	if facts.Held, err = w.Held(); err != nil {
		return facts, err
	}
	hold, ok, err := w.WorkspaceHold()
	if ok {
		facts.Hold = &hold
	}
	return facts, err
}

// laneHasEntry reports whether the lane has the wanted entry, after it was unknown whether a
// commit worked.
func (s *Service) laneHasEntry(ctx context.Context, lane outbox.Lane, wanted func(Entry) bool) bool {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), s.config.BookkeepingTimeout)
	defer cancel()
	found := false
	err := s.store.ViewOutbox(ctx, func(r storage.OutboxReader) error {
		entries, err := r.Entries(storage.EntryQuery{Workspace: lane.Workspace, Session: lane.Session, HeadsOnly: true})
		found = slices.ContainsFunc(entries, wanted)
		return err
	})
	return err == nil && found
}
