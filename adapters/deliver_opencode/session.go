package deliveropencode

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/adapters/internal/httpsend"
	"github.com/tundish-go/tundish/domain/outbox"
)

// session is a session as the server shows it. Agent and Model are empty until one was
// chosen.
type session struct {
	ID    string   `json:"id"`
	Agent string   `json:"agent"`
	Model modelRef `json:"model"`

	version2 bool // of the server
}

// modelRef is the form in which both versions show the model of a session.
type modelRef struct {
	ProviderID string `json:"providerID"`
	ID         string `json:"id"`
	Variant    string `json:"variant,omitempty"`
}

// getSession asks for a session, and so finds out the version of the server. The version is
// not remembered, because a server can be upgraded while a worker runs. Errors are
// classified as those of a send that has not begun.
func (s client) getSession(ctx context.Context, id string, checkLease func() error) (session, error) {
	var found session
	a, err := s.do(ctx, http.MethodGet, sessionPath(id), nil, readTimeout, checkLease)
	if err != nil {
		return session{}, outbox.Transient(err)
	}
	if a.decodeInto(&found) && found.ID == id {
		return found, nil
	}
	// Version 1 has routes under /api too, but they lead to another conversation.
	info, err := s.do(ctx, http.MethodGet, "/api/info", nil, readTimeout, checkLease)
	switch {
	case err != nil:
		return session{}, outbox.Transient(err)
	case info.isVersion2():
		return s.getSessionV2(ctx, id, checkLease)
	case a.status == http.StatusOK: // the page of the web client, which needs no password
		return session{}, info.unexpected("the session")
	}
	return session{}, a.unexpected("the session")
}

// inheritFromLastPrompt fills in the agent and the model of a session of version 1 from its last
// prompt. A forked session shows neither until it gets a prompt of its own.
func (s client) inheritFromLastPrompt(ctx context.Context, target session, checkLease func() error) (session, error) {
	path := sessionPath(target.ID) + "/message"
	var newest []message
	if err := s.getJSON(ctx, path+"?limit=1", "the session's last message", &newest, checkLease); err != nil || len(newest) == 0 {
		return target, err
	}
	last := newest[len(newest)-1]
	if parent := last.Info.ParentID; parent != "" { // an answer, which may be of an internal agent
		if err := s.getJSON(ctx, path+"/"+url.PathEscape(parent), "the session's last prompt", &last, checkLease); err != nil {
			return target, err
		}
	}
	model := last.Info.Model
	target.Agent, target.Model = last.Info.Agent, modelRef{model.ProviderID, model.ModelID, model.Variant}
	return target, nil
}

// getJSON stores the JSON at a path in result. wanted names it in an error.
func (s client) getJSON(ctx context.Context, path, wanted string, result any, checkLease func() error) error {
	a, err := s.do(ctx, http.MethodGet, path, nil, readTimeout, checkLease)
	if err != nil {
		return outbox.Transient(err)
	}
	if !a.decodeInto(result) {
		return a.unexpected(wanted)
	}
	return nil
}

// isVersion2 reports whether an answer of /api/info names version 2 or a later one.
func (a response) isVersion2() bool {
	var info struct {
		Version string `json:"version"`
	}
	if !a.decodeInto(&info) {
		return false
	}
	major, _, _ := strings.Cut(info.Version, ".")
	n, err := strconv.Atoi(major)
	return err == nil && n >= 2
}

// decodeInto reports whether the answer is a success with JSON, which it stores in result.
func (a response) decodeInto(result any) bool {
	return a.status == http.StatusOK && json.Unmarshal(a.body, result) == nil
}

// unexpected returns the error for an answer that is not the wanted one. It is for requests
// that precede the prompt, so the outcome is never unknown.
func (a response) unexpected(wanted string) error {
	err := a.classify(time.Now())
	if err == nil {
		return fmt.Errorf("opencode answered with something else than %s; check the address of the route", wanted)
	}
	if _, unclear := errors.AsType[*outbox.AmbiguousError](err); unclear {
		return outbox.Transient(a.err())
	}
	return err
}

// postPrompt sends a prompt, and returns the answer if the server has accepted it.
func (s client) postPrompt(ctx context.Context, path string, prompt any, checkLease func() error) (response, error) {
	body, err := json.Marshal(prompt)
	if err != nil {
		return response{}, outbox.Pointless(fmt.Errorf("the prompt cannot be written as JSON: %w", err))
	}
	a, err := s.do(ctx, http.MethodPost, path, body, promptTimeout, checkLease)
	if _, unsent := errors.AsType[*httpsend.UnsentError](err); unsent {
		return response{}, outbox.Transient(fmt.Errorf("nothing was sent: %w", err))
	}
	if err != nil {
		return response{}, outbox.Ambiguous(err)
	}
	return a, a.classify(time.Now())
}
