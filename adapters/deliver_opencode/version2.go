package deliveropencode

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"slices"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/outbox"
)

// input is a prompt that version 2 has stored, in a session's inbox or as a message.
type input struct {
	ID string `json:"id"`
}

// data is the envelope of version 2's answers.
type data[T any] struct {
	Data T `json:"data"`
}

func sessionPath2(session string) string { return "/api" + sessionPath(session) }

// inputID returns the id of an entry's prompt at version 2. It is the same for every send.
func inputID(entry outbox.Entry) string {
	return messageID(uint64(max(0, entry.AcceptedAt.UnixMilli()))*perMilli, entry.ID)
}

func (s server) session2(ctx context.Context, id string, held func() error) (session, error) {
	var found data[session]
	if err := s.get(ctx, sessionPath2(id), "the session", &found, held); err != nil {
		return session{}, err
	}
	found.Data.version2 = true
	return found.Data, nil
}

// deliver2 sends a prompt to version 2, which answers after it has stored it.
func (s server) deliver2(ctx context.Context, entry outbox.Entry, to session, model json.RawMessage, held func() error) error {
	if model != nil && !to.Model.is(model) {
		if err := s.switchModel(ctx, entry.SessionID, refOf(model), held); err != nil {
			return err
		}
	}
	id := inputID(entry)
	a, err := s.post(ctx, sessionPath2(entry.SessionID)+"/prompt", map[string]string{"id": id, "text": entry.Text}, held)
	if err != nil {
		return err
	}
	if admitted := (data[input]{}); !a.decodes(&admitted) || admitted.Data.ID != id {
		return outbox.Ambiguous(errors.New("opencode answered with something else than the prompt"))
	}
	return nil
}

// switchModel sets the model of a session. A prompt of version 2 cannot name one.
func (s server) switchModel(ctx context.Context, session string, model modelRef, held func() error) error {
	body := []byte(domain.JSON(map[string]modelRef{"model": model}))
	a, err := s.ask(ctx, http.MethodPost, sessionPath2(session)+"/model", body, answerTime, held)
	if err != nil {
		return outbox.Transient(err)
	}
	if a.status != http.StatusNoContent {
		return a.insteadOf("the change of the model")
	}
	return nil
}

// look2 looks for an entry's prompt. A prompt moves from the session's inbox to its
// messages, so they are read in that order.
func (s server) look2(ctx context.Context, entry outbox.Entry) (messageState, error) {
	var waiting data[[]input]
	if err := s.get(ctx, sessionPath2(entry.SessionID)+"/inbox", "the session's inbox", &waiting, always); err != nil {
		return unknown, err
	}
	id := inputID(entry)
	if slices.Contains(waiting.Data, input{id}) {
		return stored, nil
	}
	seen, err := s.message2(ctx, entry.SessionID, id)
	if seen == absent && isMessageID(entry.PeerID) { // the send may have gone to version 1, before an upgrade
		return s.message2(ctx, entry.SessionID, entry.PeerID)
	}
	return seen, err
}

func (s server) message2(ctx context.Context, session, id string) (messageState, error) {
	a, err := s.ask(ctx, http.MethodGet, sessionPath2(session)+"/message/"+url.PathEscape(id), nil, lookTime, always)
	if err != nil {
		return unknown, err
	}
	if a.status == http.StatusNotFound {
		return absent, errors.New("opencode has no such message")
	}
	if found := (data[input]{}); !a.decodes(&found) || found.Data.ID != id {
		return unknown, a.insteadOf("the message")
	}
	return stored, nil
}
