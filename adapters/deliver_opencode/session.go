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

// session asks for a session, and so finds out the version of the server. The version is
// not remembered, because a server can be upgraded while a worker runs. Errors are
// classified as those of a send that has not begun.
func (s server) session(ctx context.Context, id string, held func() error) (session, error) {
	var found session
	a, err := s.ask(ctx, http.MethodGet, sessionPath(id), nil, lookTime, held)
	if err != nil {
		return session{}, outbox.Transient(err)
	}
	if a.decodes(&found) && found.ID == id {
		return found, nil
	}
	// Version 1 has routes under /api too, but they lead to another conversation.
	info, err := s.ask(ctx, http.MethodGet, "/api/info", nil, lookTime, held)
	switch {
	case err != nil:
		return session{}, outbox.Transient(err)
	case info.namesVersion2():
		return s.session2(ctx, id, held)
	case a.status == http.StatusOK: // the page of the web client, which needs no password
		return session{}, info.insteadOf("the session")
	}
	return session{}, a.insteadOf("the session")
}

// inherited fills in the agent and the model of a session of version 1 from its last
// prompt. A forked session shows neither until it gets a prompt of its own.
func (s server) inherited(ctx context.Context, to session, held func() error) (session, error) {
	path := sessionPath(to.ID) + "/message"
	var newest []message
	if err := s.get(ctx, path+"?limit=1", "the session's last message", &newest, held); err != nil || len(newest) == 0 {
		return to, err
	}
	last := newest[len(newest)-1]
	if parent := last.Info.ParentID; parent != "" { // an answer, which may be of an internal agent
		if err := s.get(ctx, path+"/"+url.PathEscape(parent), "the session's last prompt", &last, held); err != nil {
			return to, err
		}
	}
	model := last.Info.Model
	to.Agent, to.Model = last.Info.Agent, modelRef{model.ProviderID, model.ModelID, model.Variant}
	return to, nil
}

// get stores the JSON at a path in result. wanted names it in an error.
func (s server) get(ctx context.Context, path, wanted string, result any, held func() error) error {
	a, err := s.ask(ctx, http.MethodGet, path, nil, lookTime, held)
	if err != nil {
		return outbox.Transient(err)
	}
	if !a.decodes(result) {
		return a.insteadOf(wanted)
	}
	return nil
}

// namesVersion2 reports whether an answer of /api/info names version 2 or a later one.
func (a answer) namesVersion2() bool {
	var info struct {
		Version string `json:"version"`
	}
	if !a.decodes(&info) {
		return false
	}
	major, _, _ := strings.Cut(info.Version, ".")
	n, err := strconv.Atoi(major)
	return err == nil && n >= 2
}

// decodes reports whether the answer is a success with JSON, which it stores in result.
func (a answer) decodes(result any) bool {
	return a.status == http.StatusOK && json.Unmarshal(a.body, result) == nil
}

// insteadOf returns the error for an answer that is not the wanted one. It is for requests
// that precede the prompt, so the outcome is never unknown.
func (a answer) insteadOf(wanted string) error {
	err := a.taken(time.Now())
	if err == nil {
		return fmt.Errorf("opencode answered with something else than %s; check the address of the route", wanted)
	}
	if _, unclear := errors.AsType[*outbox.AmbiguousError](err); unclear {
		return outbox.Transient(a.err())
	}
	return err
}

// post sends a prompt, and returns the answer if the server has accepted it.
func (s server) post(ctx context.Context, path string, prompt any, held func() error) (answer, error) {
	body, err := json.Marshal(prompt)
	if err != nil {
		return answer{}, outbox.Pointless(fmt.Errorf("the prompt cannot be written as JSON: %w", err))
	}
	a, err := s.ask(ctx, http.MethodPost, path, body, answerTime, held)
	if _, unsent := errors.AsType[*httpsend.UnsentError](err); unsent {
		return answer{}, outbox.Transient(fmt.Errorf("nothing was sent: %w", err))
	}
	if err != nil {
		return answer{}, outbox.Ambiguous(err)
	}
	return a, a.taken(time.Now())
}
