package deliveropencode

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// readTimeout limits each GET request. A server that is starting may never respond to its first
// requests.
const readTimeout = 5 * time.Second

// messageState is what a check has found out about a message.
type messageState uint8

const (
	unknown  messageState = iota
	stored                // the message is there with a part
	textless              // the message is there without its parts
	absent                // there is no such message
)

// checkMessage fetches a message by its id from a server of version 1, and returns its state. For
// any state other than stored, the error says what was found or what went wrong.
func (c client) checkMessage(ctx context.Context, session, id string) (messageState, error) {
	resp, err := c.do(ctx, http.MethodGet, sessionPath(session)+"/message/"+url.PathEscape(id), nil, readTimeout, noLeaseCheck)
	if err != nil {
		return unknown, err
	}
	switch resp.StatusCode {
	case http.StatusOK:
	case http.StatusNotFound:
		return absent, errors.New("opencode has no such message")
	default:
		return unknown, resp.err()
	}
	var m message
	if json.Unmarshal(resp.body, &m) != nil || m.Info.ID != id {
		return unknown, errors.New("opencode answered with something other than the message")
	}
	return m.state()
}

// findMessageOfEntry searches a session of version 1 for a message from any send of an entry. Its
// results are those of checkMessage. If the session is too long for one response, the state is
// unknown.
func (c client) findMessageOfEntry(ctx context.Context, session, entryID string) (messageState, error) {
	resp, err := c.do(ctx, http.MethodGet, sessionPath(session)+"/message", nil, readTimeout, noLeaseCheck)
	if err != nil {
		return unknown, err
	}
	if resp.StatusCode != http.StatusOK {
		return unknown, resp.err()
	}

	var all []message
	if json.Unmarshal(resp.body, &all) != nil || all == nil {
		return unknown, errors.New("opencode answered with something other than the messages of the session")
	}

	state, reason := absent, errors.New("opencode has no message of the entry")
	for _, m := range all {
		if state != stored && isMessageID(m.Info.ID) && strings.HasSuffix(m.Info.ID, entrySuffix(entryID)) {
			state, reason = m.state()
		}
	}
	return state, reason
}

// message is a message as version 1 returns it.
type message struct {
	Info struct {
		ID       string                                        `json:"id"`
		ParentID string                                        `json:"parentID"` // in a reply, the id of its prompt
		Agent    string                                        `json:"agent"`
		Model    struct{ ProviderID, ModelID, Variant string } `json:"model"`
	} `json:"info"`
	Parts []json.RawMessage `json:"parts"`
}

func (m message) state() (messageState, error) {
	if len(m.Parts) == 0 {
		return textless, errors.New("opencode has the message without its text")
	}
	return stored, nil
}

// noLeaseCheck replaces the check of the lease for requests that are not part of sending a prompt.
func noLeaseCheck() error { return nil }
