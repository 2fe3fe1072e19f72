//go:build unix

package opencodetest_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Rules: OUT-23.1, OUT-23.2, OUT-23.3
func TestEachPromptGetsATurnInARealOpencode(t *testing.T) {
	installed(t)
	built := buildPrograms(t)
	for name, newServer := range map[string]func(*testing.T, *model) *opencode{"version 1": newOpencode, "version 2": newOpencode2} {
		t.Run(name, func(t *testing.T) {
			m := startModel(t)
			b := bench{built, newServer(t, m), m}
			b.server.start(t)
			b.takesTurns(t)
		})
	}
}

// takesTurns has two workers, and prompts that wait for a turn that another client has begun and then aborts.
func (b bench) takesTurns(t *testing.T) {
	session, o := b.server.planningSession(t), b.outbox(t)
	o.addRoute(t, fmt.Sprintf("{deliver: 'opencode:%s', order: turns}", b.server.url))
	path, abort := "/session/"+session+"/prompt_async", "/session/"+session+"/abort"
	var body any = map[string]any{"parts": []map[string]string{{"type": "text", "text": endlessTask}}}
	if b.server.api != "" {
		path, abort = "/api/session/"+session+"/prompt", "/api/session/"+session+"/interrupt"
		body = map[string]string{"text": endlessTask}
	}
	b.server.post(t, path, body)
	b.model.await(t, endlessTask)

	o.run(t, "accept", "w", session, "Follow-up 1.")
	unwanted := o.run(t, "accept", "w", session, "Follow-up 2.")
	o.run(t, "accept", "w", session, "Follow-up 3.")
	o.run(t, "accept", "w", session, "Follow-up 4.")
	killed := start(t, t, o.dir, o.env, o.tundish, o.arguments("run")...)
	eventually(t, func() error {
		if list := o.run(t, "list", "--human"); !strings.Contains(list, "awaits turn") {
			return fmt.Errorf("the list is:\n%s", list)
		}
		return nil
	})
	if status := o.run(t, "status", "--human"); !strings.Contains(status, "In 1 session, the next one waits") {
		t.Errorf("the status is:\n%s", status)
	}

	killed.kill()
	o.run(t, "dismiss", unwanted)
	for range 2 {
		start(t, t, o.dir, o.env, o.tundish, o.arguments("run")...)
	}
	b.server.post(t, abort, struct{}{})
	o.drained(t)
	b.model.await(t, "Follow-up 4.")

	// Each request repeats the conversation, so a prompt with a turn of its own is in one more than the next.
	for text, want := range map[string]int{"Follow-up 1.": 3, "Follow-up 2.": 0, "Follow-up 3.": 2, "Follow-up 4.": 1} {
		if turns, times := b.model.turnsWith(text); turns != want || times > 1 {
			t.Errorf("%q is in %d requests, and %d times in the last; want %d requests", text, turns, times, want)
		}
	}
}

func (o outbox) addRoute(t *testing.T, route string) {
	t.Helper()
	path := filepath.Join(o.dir, "config.yml")
	config, err := os.ReadFile(path)
	if err == nil {
		err = os.WriteFile(path, fmt.Appendf(config, "  routes: [%s]\n", route), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func (s *opencode) post(t *testing.T, path string, body any) {
	t.Helper()
	if status, err := s.callWithin(t.Context(), patience, http.MethodPost, path, body, nil); err != nil || status/100 != 2 {
		t.Fatalf("%s: status %d (%v)", path, status, err)
	}
}

// await waits until the model has read a text.
func (m *model) await(t *testing.T, text string) {
	t.Helper()
	eventually(t, func() error {
		if turns, _ := m.turnsWith(text); turns == 0 {
			return fmt.Errorf("the model has not read %q", text)
		}
		return nil
	})
}
