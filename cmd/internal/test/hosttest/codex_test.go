//go:build linux

package hosttest_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"
)

// codex is Codex CLI.
type codex struct{}

func (codex) name() string { return "codex" }

func (codex) version(t *testing.T) string {
	return packageVersion(t, "codex/node_modules/@openai/codex")
}

func (codex) events() []event {
	return []event{
		{name: "SessionStart", when: atPrompt, like: "SessionStart"},
		{name: "UserPromptSubmit", when: atPrompt, like: "UserPromptSubmit"},
		{name: "PreToolUse", when: atTool, like: "PostToolUse"},
		{name: "PostToolUse", when: atTool, like: "PostToolUse"},
		{name: "Stop", when: atStop, like: "Stop"},
		{name: "SubagentStart", when: inChild, like: "PostToolUse", everywhere: []string{
			"UserPromptSubmit", "PreToolUse", "PostToolUse", "SubagentStop",
		}},
		{name: both, when: always, plugin: true},
	}
}

func (codex) shell(command string) call {
	return call{name: "exec_command", args: object{"cmd": command, "yield_time_ms": 30000}}
}

func (codex) errand() call {
	return call{name: "multi_agent_v1/spawn_agent", args: object{"message": errand + ": run pwd"}}
}

func (codex) look() look { return look{ready: "›", dialog: "Would you like to run|Allow the"} }

func (codex) settings(r *run) string { return filepath.Join(r.home, ".codex", "config.toml") }

func (c codex) prepare(r *run) {
	r.link("codex", "codex/node_modules/.bin/codex")
	text := fmt.Sprintf(`check_for_update_on_startup = false
model = "stub-model"
model_provider = "stub"

[model_providers.stub]
name = "stub"
base_url = "%s/v1"
env_key = "STUB_KEY"
wire_api = "responses"
`, r.model.url)
	for _, folder := range r.projects() { // what a person answers at the first start
		text += fmt.Sprintf("\n[projects.%q]\ntrust_level = \"trusted\"\n", folder)
	}
	r.write(c.settings(r), text)
}

func (codex) only(r *run, e event) { r.onlyHook(filepath.Join(r.home, ".codex", "hooks.json"), e) }

func (codex) connect(r *run, server ...string) {
	r.command(r.env, append([]string{"codex", "mcp", "add", "tundish", "--"}, server...)...)
}

func (codex) plug(r *run) {
	r.command(r.env, "codex", "plugin", "marketplace", "add", absolute(r.t, marketplace))
	r.command(r.env, "codex", "plugin", "add", "tundish@tundish")
}

func (c codex) plugged(name string, args object) call { return c.tool(name, args) }

func (codex) tool(name string, args object) call {
	return call{name: "mcp__tundish/" + name, args: args}
}

func (c codex) command(r *run, _ event) process {
	c.trust(r)
	return process{argv: []string{"codex", "exec", prompt}, env: []string{"STUB_KEY=invented-for-the-model"}}
}

// responses is OpenAI's newer API.
func responses() dialect {
	return dialect{route: "/responses", read: readResponses, answer: answerResponses, refuse: refuseResponses, expire: expireResponses}
}

func expireResponses(w http.ResponseWriter) {
	w.WriteHeader(http.StatusUnauthorized)
	say(w, false, object{"error": object{"code": "token_expired", "message": "Provided authentication token is expired."}})
}

// refuseResponses says that the shorter of two windows is used up. Real servers also name the limit,
// and Codex then logs no windows.
func refuseResponses(w http.ResponseWriter, reset time.Time) {
	w.Header().Set("X-Codex-Active-Limit", "premium")
	w.Header().Set("X-Codex-Plan-Type", "plus")
	w.Header().Set("X-Codex-Credits-Has-Credits", "False")
	w.Header().Set("X-Codex-Credits-Unlimited", "False")
	w.Header().Set("X-Codex-Credits-Balance", "0")
	for name, value := range map[string]int64{
		"Primary-Used-Percent": 100, "Primary-Window-Minutes": 300, "Primary-Reset-At": reset.Unix(),
		"Secondary-Used-Percent": 40, "Secondary-Window-Minutes": 10080, "Secondary-Reset-At": reset.Add(72 * time.Hour).Unix(),
	} {
		w.Header().Set("X-Codex-"+name, strconv.FormatInt(value, 10))
	}
	w.WriteHeader(http.StatusTooManyRequests)
	say(w, false, object{"error": object{"type": "usage_limit_reached", "plan_type": "plus", "resets_at": reset.Unix()}})
}

func readResponses(body []byte) (q question, err error) {
	var asked struct {
		Model string
		Tools []json.RawMessage
		Input []struct {
			Role    string
			Content json.RawMessage
		}
	}
	err = json.Unmarshal(body, &asked)
	q = question{Model: asked.Model, Stream: true, Tools: len(asked.Tools) > 0}
	for _, i := range asked.Input {
		if i.Role == "user" {
			q.User += string(i.Content)
		}
	}
	return q, err
}

func answerResponses(w http.ResponseWriter, _ question, calls []call) {
	output := []object{{
		"type": "message", "id": "msg_1", "role": "assistant", "status": "completed",
		"content": []object{{"type": "output_text", "text": reply, "annotations": []string{}}},
	}}
	if len(calls) > 0 {
		output = nil
	}
	for _, c := range calls {
		item := object{"type": "function_call", "id": "fc_" + c.id, "call_id": c.id, "name": c.name, "arguments": compact(c.args)}
		if space, name, ok := strings.Cut(c.name, "/"); ok {
			item["namespace"], item["name"] = space, name
		}
		output = append(output, item)
	}
	events := []any{object{"type": "response.created", "response": object{"id": "resp_1"}}}
	for i, item := range output {
		events = append(events,
			object{"type": "response.output_item.added", "output_index": i, "item": item},
			object{"type": "response.output_item.done", "output_index": i, "item": item})
	}
	say(w, true, append(events, object{"type": "response.completed", "response": object{
		"id": "resp_1", "status": "completed", "output": output, "usage": object{
			"input_tokens": 10, "output_tokens": 5, "total_tokens": 15,
			"input_tokens_details": object{"cached_tokens": 0}, "output_tokens_details": object{"reasoning_tokens": 0},
		},
	}})...)
}
