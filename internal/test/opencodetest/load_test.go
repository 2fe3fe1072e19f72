//go:build unix

package opencodetest_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"
)

// choices are what a user has chosen for a session.
type choices struct {
	ID    string
	Agent string
	Model struct{ ProviderID, ID, Variant string }
}

// Rules: OUT-15.11, OUT-15.19, OUT-15.20
func TestPromptsArriveOnceAndPlanModeStays(t *testing.T) {
	installed(t)
	built := buildPrograms(t)
	for name, server := range map[string]func(*testing.T, *model) *opencode{"version 1": newOpencode, "version 2": newOpencode2} {
		t.Run(name, func(t *testing.T) {
			m := startModel(t)
			b := bench{built, server(t, m), m}
			b.server.start(t)
			t.Run("a fork keeps its choices", b.forkKeepsChoices)
			t.Run("a prompt can switch the model", b.promptSwitchesModel)
			t.Run("lost answers and killed workers", b.underFaults)
		})
	}
}

func (b bench) forkKeepsChoices(t *testing.T) {
	session := b.server.session(t, http.MethodPost, "/"+b.server.planningSession(t)+"/fork", struct{}{}).ID
	o := b.outbox(t)
	o.run(t, "accept", "w", session, "Go on.")
	o.worker(t, b.server.url)
	o.drained(t)
	b.server.stillPlans(t, session)
}

func (b bench) promptSwitchesModel(t *testing.T) {
	session := b.server.planningSession(t)
	o := b.outbox(t)
	o.run(t, "accept", "w", session, "Think again.", "--model", `"stub/stub-model"`)
	o.worker(t, b.server.url)
	o.drained(t)
	if got := b.server.session(t, http.MethodGet, "/"+session, nil); got.Agent != "plan" || got.Model.ID != "stub-model" {
		t.Errorf("the session has %+v, want plan with stub-model", got)
	}
}

// Every 5th answer and every 23rd prompt is lost. At every 37th, the worker is killed before
// it gets the answer.
func (b bench) underFaults(t *testing.T) {
	const sessions, each = 10, 20
	o := b.outbox(t)
	accepted := map[string][]string{}
	for range sessions {
		session := b.server.planningSession(t)
		for i := range each {
			text := fmt.Sprintf("Prompt %d for %s.", i, session)
			o.run(t, "accept", "w", session, text)
			accepted[session] = append(accepted[session], text)
		}
	}
	wire := startWire(t, b.server.url)
	running, killed := make(chan *process, 1), make(chan struct{}, 1)
	wire.losesPrompt = func(n int) bool { return n%23 == 0 }
	wire.losesAnswer = func(n int) bool {
		if n%37 == 0 {
			(<-running).kill()
			killed <- struct{}{}
		}
		return n%5 == 0
	}
	running <- o.worker(t, wire.URL)
	kills := 0
	eventually(t, func() error {
		select {
		case <-killed:
			kills++
			running <- o.worker(t, wire.URL)
		case <-time.After(time.Second): // spares the machine most calls of list
		}
		if left := o.run(t, "list"); left != "" {
			return fmt.Errorf("still there: %s", left)
		}
		return nil
	})
	for session, texts := range accepted {
		b.server.hasEachOnce(t, session, texts)
		b.server.stillPlans(t, session)
	}
	t.Logf("%d prompts took %d posts and %d killed workers", sessions*each, len(wire.passed()), kills)
	if kills == 0 {
		t.Error("no worker was killed")
	}
}

// session makes a request that either version answers with a session.
func (s *opencode) session(t *testing.T, method, path string, body any) (got choices) {
	t.Helper()
	var result any = &got
	if s.api != "" {
		result = &struct{ Data *choices }{&got}
	}
	eventually(t, func() error {
		status, err := s.call(t.Context(), method, s.api+"/session"+path, body, result)
		if err == nil && status != http.StatusOK {
			t.Fatalf("%s of the session %s: %d", method, path, status)
		}
		return err
	})
	return got
}

// planningSession starts a conversation in plan mode, with a model and a variant that are
// not the defaults.
func (s *opencode) planningSession(t *testing.T) string {
	t.Helper()
	type object = map[string]any
	const text = "Change nothing yet."
	model := object{"providerID": "stub", "id": "other", "variant": "high"}
	id := s.session(t, http.MethodPost, "", object{"agent": "plan", "model": model}).ID
	path, prompt := "/prompt", object{"text": text}
	if s.api == "" {
		path, prompt = "/prompt_async", object{
			"agent": "plan", "model": object{"providerID": "stub", "modelID": "other"}, "variant": "high",
			"parts": []object{{"type": "text", "text": text}},
		}
	}
	if status, err := s.callWithin(t.Context(), patience, http.MethodPost, s.api+"/session/"+id+path, prompt, nil); err != nil || status/100 != 2 {
		t.Fatalf("the first prompt: %d, %v", status, err)
	}
	s.hasEachOnce(t, id, []string{text})
	return id
}

func (s *opencode) stillPlans(t *testing.T, session string) {
	t.Helper()
	got := s.session(t, http.MethodGet, "/"+session, nil)
	if got.Agent != "plan" || got.Model.ID != "other" || got.Model.Variant != "high" {
		t.Errorf("the session has %+v, want plan with the variant high of other", got)
	}
}

// hasEachOnce waits until each text is a message of the session, and none is there twice.
func (s *opencode) hasEachOnce(t *testing.T, session string, texts []string) {
	t.Helper()
	eventually(t, func() error {
		counts, err := s.countPrompts(t, session)
		for _, text := range texts {
			if counts[text] > 1 {
				t.Fatalf("%q arrived %d times", text, counts[text])
			}
			if err == nil && counts[text] == 0 {
				err = fmt.Errorf("%q is missing", text)
			}
		}
		return err
	})
}

// countPrompts counts the texts of a session. At version 2, it fails while a prompt waits.
func (s *opencode) countPrompts(t *testing.T, session string) (map[string]int, error) {
	counts := map[string]int{}
	if s.api == "" {
		all, err := s.messages(t.Context(), session)
		for _, m := range all {
			for _, part := range m.Parts {
				counts[part.Text]++
			}
		}
		return counts, err
	}
	var waiting struct{ Data []struct{ Type string } }
	if _, err := s.call(t.Context(), http.MethodGet, "/api/session/"+session+"/inbox", nil, &waiting); err != nil {
		return nil, err
	}
	for _, input := range waiting.Data {
		if input.Type == "user" {
			return nil, fmt.Errorf("a prompt still waits in the inbox of %s", session)
		}
	}
	var all struct{ Data []struct{ Text string } }
	_, err := s.call(t.Context(), http.MethodGet, "/api/session/"+session+"/message?type=user&limit=200", nil, &all)
	for _, m := range all.Data {
		counts[m.Text]++
	}
	return counts, err
}
