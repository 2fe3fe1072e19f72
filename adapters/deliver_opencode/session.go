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

// session is a session as the server returns it. Agent and Model are empty until they have been
// chosen.
type session struct {
	ID    string   `json:"id"`
	Agent string   `json:"agent"`
	Model modelRef `json:"model"`

	Directory string `json:"directory"` // only in version 1

	version2 bool // the server has version 2 or later
}

// modelRef is the form in which both versions show the model of a session.
type modelRef struct {
	ProviderID string `json:"providerID"`
	ID         string `json:"id"`
	Variant    string `json:"variant,omitempty"`
}

// getSession fetches a session, and finds out the server's version on the way. The version is not
// cached, because a server can be upgraded while a worker runs. An error is never ambiguous,
// because the prompt has not been sent yet.
func (c client) getSession(ctx context.Context, id string, checkLease func() error) (session, error) {
	var found session
	resp, err := c.do(ctx, http.MethodGet, sessionPath(id), nil, readTimeout, checkLease)
	if err != nil {
		return session{}, outbox.Transient(err)
	}
	if resp.decodeInto(&found) && found.ID == id {
		return found, nil
	}

	// Version 1 has routes under /api too, but they address a different conversation. So the
	// version is checked before those routes are used.
	info, err := c.do(ctx, http.MethodGet, "/api/info", nil, readTimeout, checkLease)
	switch {
	case err != nil:
		return session{}, outbox.Transient(err)
	case info.isVersion2():
		return c.getSessionV2(ctx, id, checkLease)
	case resp.StatusCode == http.StatusOK: // the first request got the web page, which needs no password, so /api/info shows the real problem
		return session{}, info.unexpected("the session")
	}
	return session{}, resp.unexpected("the session")
}

// inheritFromLastPrompt returns target, a session of version 1, with the agent and the model of its
// last prompt filled in. The server reports neither for a forked session until that session gets a
// prompt of its own.
func (c client) inheritFromLastPrompt(ctx context.Context, target session, checkLease func() error) (session, error) {
	path := sessionPath(target.ID) + "/message"
	var newest []message
	if err := c.getJSON(ctx, path+"?limit=1", "the session's last message", &newest, checkLease); err != nil || len(newest) == 0 {
		return target, err
	}
	last := newest[len(newest)-1]
	if parent := last.Info.ParentID; parent != "" { // a reply, which may come from an internal agent, so use its prompt
		if err := c.getJSON(ctx, path+"/"+url.PathEscape(parent), "the session's last prompt", &last, checkLease); err != nil {
			return target, err
		}
	}
	model := last.Info.Model
	target.Agent, target.Model = last.Info.Agent, modelRef{model.ProviderID, model.ModelID, model.Variant}
	return target, nil
}

// getJSON fetches a path, and decodes the response into result. Wanted describes the expected
// content for an error.
func (c client) getJSON(ctx context.Context, path, wanted string, result any, checkLease func() error) error {
	resp, err := c.do(ctx, http.MethodGet, path, nil, readTimeout, checkLease)
	if err != nil {
		return outbox.Transient(err)
	}
	if !resp.decodeInto(result) {
		return resp.unexpected(wanted)
	}
	return nil
}

// isVersion2 reports whether a response from /api/info names version 2 or a later one.
func (r response) isVersion2() bool {
	var info struct {
		Version string `json:"version"`
	}
	if !r.decodeInto(&info) {
		return false
	}
	major, _, _ := strings.Cut(info.Version, ".")
	n, err := strconv.Atoi(major)
	return err == nil && n >= 2
}

// decodeInto decodes the JSON body into result. It returns false if the status is not 200, or if
// the body cannot be decoded.
func (r response) decodeInto(result any) bool {
	return r.StatusCode == http.StatusOK && json.Unmarshal(r.body, result) == nil
}

// unexpected returns the error for a response that lacks the expected content, which wanted
// describes. It is for requests other than the prompt. Such a request cannot have delivered
// anything, so the error is never marked as ambiguous.
func (r response) unexpected(wanted string) error {
	err := r.classify(time.Now())
	if err == nil {
		return fmt.Errorf("opencode answered with something other than %s; check the address of the route", wanted)
	}
	if _, unclear := errors.AsType[*outbox.AmbiguousError](err); unclear {
		return outbox.Transient(r.err())
	}
	return err
}

// postPrompt sends a prompt. The error is nil if the server has accepted it, and is otherwise
// marked with the outcome.
func (c client) postPrompt(ctx context.Context, path string, prompt any, checkLease func() error) (response, error) {
	body, err := json.Marshal(prompt)
	if err != nil {
		return response{}, outbox.Pointless(fmt.Errorf("the prompt cannot be written as JSON: %w", err))
	}
	resp, err := c.do(ctx, http.MethodPost, path, body, promptTimeout, checkLease)
	if _, unsent := errors.AsType[*httpsend.UnsentError](err); unsent {
		return response{}, outbox.Transient(fmt.Errorf("nothing was sent: %w", err))
	}
	if err != nil {
		return response{}, outbox.Ambiguous(err)
	}
	return resp, resp.classify(time.Now())
}
