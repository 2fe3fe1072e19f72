//go:build linux

package hosttest_test

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"testing"
)

// opencode is run as `opencode run`; where mail must come after a turn, attached to
// `opencode serve`, since a lone run leaves with the end of the turn.
type opencode struct{}

func (opencode) name() string { return "opencode" }

func (opencode) version(t *testing.T) string {
	return packageVersion(t, "opencode/node_modules/opencode-ai")
}

func (opencode) events() []event {
	return []event{
		{name: "chat.message", when: atPrompt},
		{name: "tool.execute.after", when: atTool},
		{name: "session.idle", when: atStop},
		{name: "subagent", when: inChild},
	}
}

func (opencode) shell(command string) call {
	return call{name: "bash", args: object{"command": command, "description": "Run a command"}}
}

func (opencode) errand() call {
	return call{name: "task", args: object{"description": "An errand", "prompt": errand + ": run pwd", "subagent_type": "general"}}
}

func (opencode) look() look { return look{ready: "Ask anything", dialog: "Permission required"} }

func (opencode) connect(r *run, server ...string) {
	r.set(filepath.Join(r.home, ".config", "opencode", "opencode.json"), "mcp", object{"tundish": object{"type": "local", "command": server}})
}

func (opencode) tool(name string, args object) call { return call{name: "tundish_" + name, args: args} }

func (opencode) prepare(r *run) {
	r.link("opencode", "opencode/node_modules/opencode-*/bin/opencode")
	config := filepath.Join(r.home, ".config", "opencode")
	r.writeJSON(filepath.Join(config, "opencode.json"), object{
		"model": "stub/stub-model", "small_model": "stub/stub-model", "autoupdate": false, "share": "disabled",
		"provider": object{"stub": object{
			"npm": "@ai-sdk/openai-compatible", "name": "stub",
			"options": object{"baseURL": r.model.url + "/v1", "apiKey": "invented-for-the-model"},
			"models":  object{"stub-model": object{"name": "stub-model"}},
		}},
	})
	// It would have npm fetch its plugin package into this folder.
	for _, name := range []string{"package.json", "package-lock.json", "node_modules"} {
		if err := os.Symlink(need(r.t, "opencode-plugin/"+name), filepath.Join(config, name)); err != nil {
			r.t.Fatal(err)
		}
	}
}

// only has nothing to do. No other hook can deliver at these events, so none needs disabling.
func (opencode) only(*run, event) {}

func (opencode) command(r *run, e event) process {
	p := process{argv: []string{"opencode", "run", prompt}, env: []string{
		"OPENCODE_DISABLE_MODELS_FETCH=1", "OPENCODE_DISABLE_AUTOUPDATE=1", "OPENCODE_DISABLE_LSP_DOWNLOAD=1",
	}}
	if e.when == atStop || e.when == always {
		port := freePort(r.t)
		p.server = []string{"opencode", "serve", "--hostname", "127.0.0.1", "--port", port}
		p.listens = "listening on http://127.0.0.1:" + port
		p.argv = []string{"opencode", "run", "--attach", "http://127.0.0.1:" + port, prompt}
	}
	return p
}

func freePort(t *testing.T) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	_, port, err := net.SplitHostPort(l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	return port
}

// completions is OpenAI's older API.
func completions() dialect {
	return dialect{route: "/chat/completions", read: readCompletions, answer: answerCompletions}
}

func readCompletions(body []byte) (q question, err error) {
	var asked struct {
		Model    string
		Stream   bool
		Tools    []json.RawMessage
		Messages []struct {
			Role    string
			Content json.RawMessage
		}
	}
	err = json.Unmarshal(body, &asked)
	q = question{Model: asked.Model, Stream: asked.Stream, Tools: len(asked.Tools) > 0}
	for _, m := range asked.Messages {
		if m.Role == "user" {
			q.User = string(m.Content)
			break
		}
	}
	return q, err
}

func answerCompletions(w http.ResponseWriter, q question, calls []call) {
	message, stop := object{"role": "assistant", "content": reply}, "stop"
	if len(calls) > 0 {
		tools := []object{}
		for i, c := range calls {
			function := object{"name": c.name, "arguments": compact(c.args)}
			tools = append(tools, object{"index": i, "id": c.id, "type": "function", "function": function})
		}
		message, stop = object{"role": "assistant", "tool_calls": tools}, "tool_calls"
	}
	usage := object{"prompt_tokens": 10, "completion_tokens": 5, "total_tokens": 15}
	part := func(kind, key string, value any, finish any) object {
		o := object{"id": "chatcmpl-1", "object": kind, "created": 1, "model": q.Model}
		o["choices"] = []object{{"index": 0, key: value, "finish_reason": finish}}
		return o
	}
	if !q.Stream {
		whole := part("chat.completion", "message", message, stop)
		whole["usage"] = usage
		say(w, false, whole)
		return
	}
	last := part("chat.completion.chunk", "delta", object{}, stop)
	last["usage"] = usage
	say(w, true, part("chat.completion.chunk", "delta", message, nil), last)
	fmt.Fprint(w, "data: [DONE]\n\n")
}

// On the home screen, the plugin opens a conversation for the mail.
func TestMailKeepsTheDraftOnTheHomeScreenOfOpencode(t *testing.T) {
	t.Parallel()
	each(t, []agent{opencode{}, opencode2{}}, func(t *testing.T, h agent) {
		r := newRun(t, h).setUp()
		s := r.newSession("app.opencode")
		s.launch(r, h, "app", h.command(r, event{}))
		r.waits(1)
		r.tmux("send-keys", "-lt", s.pane, "half a thought")
		s.await("half a thought")
		r.tundish("send", s.name, "MAIL-meanwhile")
		s.await(reply)
		s.await("half a thought")
	})
}

// In version 2, /undo moves a prompt that waits for its turn into the editor, where the user may clear it. In both
// versions, it removes a prompt that is sent just after it has stopped the turn.
// Rules: WAKE-4.5
func TestMailOutlastsUndoDuringAnAnswerOfOpencode(t *testing.T) {
	t.Parallel()
	each(t, []agent{opencode{}, opencode2{}}, func(t *testing.T, h agent) {
		r := newRun(t, h).setUp()
		s := r.open(h, "app", "app.opencode")
		r.waits(1)
		thinking := step{after: make(chan struct{})}
		defer close(thinking.after)
		s.expect(thinking)
		s.prompt("A second thought")
		rest()

		r.tundish("send", s.name, "MAIL-meanwhile")
		s.undoesWithoutLosing("MAIL-meanwhile")
	})
}

// The model has not read the result of the quick tool, because the slow one still runs.
// Rules: HOOK-5.5
func TestMailOutlastsUndoBetweenTwoToolsOfOpencode(t *testing.T) {
	t.Parallel()
	each(t, []agent{opencode{}, opencode2{}}, func(t *testing.T, h agent) {
		r := newRun(t, h).setUp()
		s := r.open(h, "app", "app.opencode")
		r.waits(1)
		exists := func(name string) bool {
			_, err := os.Stat(filepath.Join(r.home, name))
			return err == nil
		}
		quick := h.shell(`until [ -e "$HOME/sent" ]; do sleep 0.1; done; touch "$HOME/quick-ends"`)
		slow := h.shell(`touch "$HOME/slow-begins"; sleep 600`)
		s.expect(step{calls: []call{quick, slow}})
		s.prompt("A second thought")
		r.until("both tools run", func() bool { return exists("slow-begins") })
		rest()

		r.tundish("send", s.name, "MAIL-meanwhile")
		r.write(filepath.Join(r.home, "sent"), "")
		r.until("the quick tool ends", func() bool { return exists("quick-ends") })
		s.undoesWithoutLosing("MAIL-meanwhile")
	})
}

// undoesWithoutLosing takes back the turn that is under way, and clears the editor. The mail that has arrived during that
// turn must be unread until then, and must afterwards wake the session and stay in its conversation.
func (s *session) undoesWithoutLosing(mail string) {
	r := s.run
	r.t.Helper()
	rest()
	r.contains(r.tundish("agents"), "unread=1", "can_wake=true")

	s.say("/undo", func() bool { return !s.shows("/undo") })
	s.reads(mail)
	rest() // after a slow /undo, the mail comes again
	r.until("the mail has been answered", func() bool { return s.shows(mail) && !s.shows("reverted|esc interrupt") })
	s.press("C-u")
	s.prompt("A third thought")

	r.hasOnce(s.last().text(), mail)
	if s.has("A second thought") {
		r.t.Error("the turn was not undone")
	}
}

// A refusal ends the turn, so the model does not read the result of the tool that still runs.
// Rules: HOOK-5.4
func TestMailWakesOpencodeAfterARefusalBesideARunningTool(t *testing.T) {
	t.Parallel()
	each(t, []agent{opencode{}, opencode2{}}, func(t *testing.T, h agent) {
		r := newRun(t, h).setUp()
		r.set(filepath.Join(r.home, ".config", "opencode", "opencode.json"), "permission", object{"bash": object{"*": "allow", "mkdir *": "ask"}})
		s := r.open(h, "app", "app.opencode")
		r.waits(1)
		slow := h.shell(`until [ -e "$HOME/refused" ]; do sleep 0.1; done`)
		s.expect(step{calls: []call{slow, h.shell("mkdir unwanted")}})
		s.prompt("A second thought")
		r.until("opencode asks for permission", s.asks)

		r.tundish("send", s.name, "MAIL-meanwhile")
		s.pressInDialog("Escape", "the dialog is gone", func() bool { return !s.asks() })
		r.write(filepath.Join(r.home, "refused"), "")
		s.reads("MAIL-meanwhile")
		r.hasOnce(s.last().text(), "MAIL-meanwhile")
	})
}
