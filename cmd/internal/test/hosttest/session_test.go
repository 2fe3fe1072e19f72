//go:build linux

package hosttest_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// session is a terminal with a model of its own, which the test directs.
type session struct {
	*terminal
	*model
	name  string // that tundish has to give it
	key   string // leads requests to its model
	label string // begins each prompt, in an app with several conversations
	turns int    // makes prompts and calls unique
}

// open starts a session in a folder. Only Claude Code runs hooks and takes an address of
// its own before the first turn; the others get a prompt.
func (r *run) open(h agent, folder, name string) *session {
	r.t.Helper()
	return r.openWith(h, folder, name, h.command(r, event{}))
}

// openWithMail is open for a session whose mail already waits. That mail makes opencode leave its home
// screen, and opencode drops the keys that arrive at that moment.
func (r *run) openWithMail(h agent, folder, name string) *session {
	r.t.Helper()
	if !isOpencode(h) {
		return r.open(h, folder, name)
	}
	s := r.newSession(name)
	s.terminal = r.sit(h, folder, h.command(r, event{}))
	s.await(reply)
	s.prompt(s.key)
	return s
}

// newSession makes a session that has no terminal yet.
func (r *run) newSession(name string) *session {
	key, m := r.model.guest()
	r.t.Cleanup(func() {
		if r.t.Failed() {
			r.writeJSON(filepath.Join(r.root, key+".json"), m.heard())
		}
	})
	return &session{model: m, name: name, key: key}
}

func (r *run) openWith(h agent, folder, name string, p process) *session {
	r.t.Helper()
	s := r.newSession(name)
	s.launch(r, h, folder, p)
	if h != (claude{}) {
		s.prompt(s.key)
		s.await(reply)
	}
	return s
}

// launch gives the session a new terminal, and returns when its host takes a prompt.
func (s *session) launch(r *run, h agent, folder string, p process) {
	r.t.Helper()
	if h == (claude{}) {
		p.env = append(p.env, "ANTHROPIC_BASE_URL="+r.model.url+"/"+s.key)
	}
	s.terminal = r.sit(h, folder, p)
	s.await(h.look().ready)
}

func (s *session) unique() string {
	s.turns++
	return fmt.Sprintf("task_%02d", s.turns)
}

// expect says what the model does at its next requests.
func (m *model) expect(steps ...step) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.steps = steps
}

// prompt types a text, and returns when the model has it.
func (s *session) prompt(text string) {
	s.run.t.Helper()
	s.say(s.label+text, func() bool { return s.has(text) })
}

// on lets the model make a call when it reads a text, and returns the id of the call.
func (s *session) on(text string, decide func(read string) call) (id string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	id = s.unique()
	s.cues = append(s.cues, cue{text, func(read string) call {
		c := decide(read)
		c.id = id
		return c
	}})
	return id
}

// order types a prompt at which the model makes a call, and returns the id of the call.
func (s *session) order(c call) (id string) {
	s.run.t.Helper()
	text := "Do " + s.unique() + "."
	id = s.on(text, func(string) call { return c })
	s.prompt(text)
	return id
}

// outcome waits for the result of a call, or for a dialog.
func (s *session) outcome(id string) (result string, asks bool) {
	s.run.t.Helper()
	s.run.until(s.name+" has the result of "+id, func() bool {
		result = s.last().result(id)
		asks = result == "" && s.asks()
		return result != "" || asks
	})
	return result, asks
}

// unattended returns the result of a call that must need nobody at the keyboard.
func (s *session) unattended(id string) string {
	s.run.t.Helper()
	result, asks := s.outcome(id)
	if asks {
		s.run.t.Fatalf("%s waits at a dialog", s.name)
	}
	return result
}

// approved returns the result of a call that the user permits if the host asks.
func (s *session) approved(id string) (result string) {
	s.run.t.Helper()
	s.run.until(s.name+" takes the permission", func() bool {
		var asks bool
		if result, asks = s.outcome(id); asks {
			s.agree()
		}
		return !asks
	})
	return result
}

// agree presses the next key on the way to a dialog's yes.
func (s *terminal) agree() {
	key, pause := "Enter", time.Second
	if s.shows("❯ No") {
		key, pause = "Down", 3*time.Second // on a busy machine the screen lags, and a second Down leads back to No
	}
	s.press(key)
	<-time.After(pause) // a dialog ignores keys at first, and may be followed by another
}

// reads waits until the model has a text.
func (s *session) reads(text string) {
	s.run.t.Helper()
	s.run.until(s.name+" reads "+text, func() bool { return s.has(text) })
}

// last is the agent's latest request. Its field Agent counts them.
func (m *model) last() request {
	for _, q := range slices.Backward(m.heard()) {
		if q.Agent > 0 {
			return q
		}
	}
	return request{}
}

func (m *model) has(text string) bool { return strings.Contains(m.last().text(), text) }

// text has each string of a request on lines of its own.
func (q request) text() string { return q.result("") }

// result has the strings of the result of a call, in any dialect; empty before it has come.
func (q request) result(id string) string {
	var text strings.Builder
	var walk func(value any, wanted bool)
	walk = func(value any, wanted bool) {
		switch v := value.(type) {
		case string:
			if wanted {
				text.WriteString("\n" + v + "\n")
			}
		case []any:
			for _, part := range v {
				walk(part, wanted)
			}
		case object:
			of, _ := cmp.Or(v["tool_use_id"], v["tool_call_id"], v["call_id"], v["id"]).(string)
			for key, part := range v {
				walk(part, wanted || strings.HasSuffix(of, id) && (key == "content" || key == "output" || key == "response"))
			}
		}
	}
	var body any
	_ = json.Unmarshal(q.Body, &body) // no request, no text
	walk(body, id == "")
	return text.String()
}

// contains fails unless a text has all of the parts.
func (r *run) contains(text string, parts ...string) {
	r.t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			r.t.Fatalf("%q is not in:\n%s", part, text)
		}
	}
}
