package deliveropencode

import (
	"context"
	"encoding/json"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain/outbox"
)

// Rules: OUT-15.19
func TestPromptRepeatsTheSessionsAgentAndModel(t *testing.T) {
	const planning = `{"id":"ses_1","agent":"plan","model":{"providerID":"p","id":"m","variant":"high"}}`
	const (
		unset  = `{"id":"ses_1"}`
		asked  = `{"info":{"id":"msg_1","agent":"plan","model":{"providerID":"p","modelID":"m","variant":"high"}}}`
		summed = `{"info":{"id":"msg_2","parentID":"msg_1","agent":"compaction"}}`
		kept   = `"agent":"plan","model":{"modelID":"m","providerID":"p"},"variant":"high",`
	)
	for name, test := range map[string]struct {
		session     string
		messages    []page
		model, want string
	}{
		"no model":               {planning, nil, "", kept},
		"the same model":         {planning, nil, `"p/m"`, kept},
		"another model":          {planning, nil, `"p/n"`, `"agent":"plan","model":{"modelID":"n","providerID":"p"},`},
		"a new session":          {unset, []page{{200, "[]"}}, "", ""},
		"a fork after a prompt":  {unset, []page{{200, "[" + asked + "]"}}, "", kept},
		"a fork after an answer": {unset, []page{{200, "[" + summed + "]"}, {200, asked}}, "", kept},
	} {
		p := startPeer(t, httptest.NewServer)
		p.session, p.message = []page{{200, test.session}}, append(test.messages, whole(theMessage))
		entry := anEntry()
		entry.Model = json.RawMessage(test.model)
		if err := mustDeliverer(t, p.URL, Options{}).Deliver(t.Context(), sendOf(entry)); err != nil {
			t.Fatal(err)
		}
		if want := `{"messageID":"` + theMessage + `",` + test.want + `"parts":`; !strings.HasPrefix(p.bodies[0], want) {
			t.Errorf("%s: posted %s, want %s", name, p.bodies[0], want)
		}
	}
}

// The peer answers /api/info with the second page of its script for the session.
// Rules: OUT-15.19, OUT-15.20
func TestNoPromptIsSentToASessionThatCannotBeRead(t *testing.T) {
	client := page{200, "<!doctype html>"}
	for name, test := range map[string]struct {
		pages []page
		want  outbox.Outcome
	}{
		"no such session":       {[]page{missing(), client}, outbox.PointlessOutcome},
		"the server fails":      {[]page{{500, ""}, client}, outbox.TransientOutcome},
		"version 1 has an info": {[]page{{500, ""}, {200, `{"version":"1.19.5"}`}}, outbox.TransientOutcome},
		"a wrong password":      {[]page{client, {401, ""}}, outbox.PointlessOutcome},
		"another program":       {[]page{client}, outbox.Definitive},
		"none at version 2":     {[]page{client, {200, `{"version":"2.2.5"}`}, missing()}, outbox.PointlessOutcome},
	} {
		t.Run(name, func(t *testing.T) {
			p := startPeer(t, httptest.NewServer)
			p.session = test.pages
			outcome(t, mustDeliverer(t, p.URL, Options{}).Deliver(t.Context(), sendOf(anEntry())), test.want)
			if n := p.count("POST"); n != 0 {
				t.Errorf("%d posts", n)
			}
		})
	}
}

// Rules: OUT-15.14
func TestLeaseIsCheckedAgainAfterTheSessionWasRead(t *testing.T) {
	p := startPeer(t, httptest.NewServer)
	send := sendOf(anEntry())
	send.Held = func(context.Context) error {
		if p.count("GET") > 0 {
			return outbox.ErrLeaseLost
		}
		return nil
	}
	outcome(t, mustDeliverer(t, p.URL, Options{}).Deliver(t.Context(), send), outbox.TransientOutcome)
	if n := p.count("POST"); n != 0 {
		t.Errorf("%d posts without the lease", n)
	}
}
