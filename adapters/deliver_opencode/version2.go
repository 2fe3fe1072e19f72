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

// envelope wraps the content of each response of version 2.
type envelope[T any] struct {
	Data T `json:"data"`
}

func sessionPathV2(session string) string { return "/api" + sessionPath(session) }

// inputID returns the id under which a server of version 2 stores an entry's prompt. It is the same
// for every send.
func inputID(entry outbox.Entry) string {
	return messageID(uint64(max(0, entry.AcceptedAt.UnixMilli()))*idsPerMillisecond, entry.ID)
}

func (c client) getSessionV2(ctx context.Context, id string, checkLease func() error) (session, error) {
	var found envelope[session]
	if err := c.getJSON(ctx, sessionPathV2(id), "the session", &found, checkLease); err != nil {
		return session{}, err
	}
	found.Data.version2 = true
	return found.Data, nil
}

// deliverV2 sends a prompt to version 2, which responds only after it has stored the prompt.
func (c client) deliverV2(ctx context.Context, entry outbox.Entry, target session, model json.RawMessage, checkLease func() error) error {
	if model != nil && !target.Model.matches(model) {
		if err := c.switchModel(ctx, entry.SessionID, toModelRef(model), checkLease); err != nil {
			return err
		}
	}
	id := inputID(entry)
	resp, err := c.postPrompt(ctx, sessionPathV2(entry.SessionID)+"/prompt", map[string]string{"id": id, "text": entry.Text}, checkLease)
	if err != nil {
		return err
	}
	if admitted := (envelope[input]{}); !resp.decodeInto(&admitted) || admitted.Data.ID != id {
		return outbox.Ambiguous(errors.New("opencode answered with something other than the prompt"))
	}
	return nil
}

// switchModel sets the model of a session, because a prompt of version 2 cannot name one.
func (c client) switchModel(ctx context.Context, session string, model modelRef, checkLease func() error) error {
	body := []byte(domain.JSON(map[string]modelRef{"model": model}))
	resp, err := c.do(ctx, http.MethodPost, sessionPathV2(session)+"/model", body, promptTimeout, checkLease)
	if err != nil {
		return outbox.Transient(err)
	}
	if resp.StatusCode != http.StatusNoContent {
		return resp.unexpected("the change of the model")
	}
	return nil
}

// checkPromptV2 returns the state of an entry's prompt on a server of version 2, as checkMessage
// does for version 1. The server moves a prompt from the session's inbox to its messages, so the
// inbox is read first. In the other order, a prompt that moves between the two reads would be
// missed.
func (c client) checkPromptV2(ctx context.Context, entry outbox.Entry) (messageState, error) {
	var waiting envelope[[]input]
	if err := c.getJSON(ctx, sessionPathV2(entry.SessionID)+"/inbox", "the session's inbox", &waiting, noLeaseCheck); err != nil {
		return unknown, err
	}
	id := inputID(entry)
	if slices.Contains(waiting.Data, input{id}) {
		return stored, nil
	}
	// The state is valid even with an error, which only explains it.
	state, err := c.checkMessageV2(ctx, entry.SessionID, id)
	if state == absent && isMessageID(entry.PeerID) { // the send may have gone to version 1, before an upgrade
		return c.checkMessageV2(ctx, entry.SessionID, entry.PeerID)
	}
	return state, err
}

// checkMessageV2 is checkMessage for version 2.
func (c client) checkMessageV2(ctx context.Context, session, id string) (messageState, error) {
	resp, err := c.do(ctx, http.MethodGet, sessionPathV2(session)+"/message/"+url.PathEscape(id), nil, readTimeout, noLeaseCheck)
	if err != nil {
		return unknown, err
	}
	if resp.StatusCode == http.StatusNotFound {
		return absent, errors.New("opencode has no such message")
	}
	if found := (envelope[input]{}); !resp.decodeInto(&found) || found.Data.ID != id {
		return unknown, resp.unexpected("the message")
	}
	return stored, nil
}
