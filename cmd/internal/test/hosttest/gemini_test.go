//go:build linux

package hosttest_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
)

// gemini is Gemini CLI.
type gemini struct{}

func (gemini) name() string { return "gemini" }

func (gemini) version(t *testing.T) string {
	return packageVersion(t, "gemini/node_modules/@google/gemini-cli")
}

func (gemini) events() []event {
	return []event{
		{name: "SessionStart", when: atPrompt, like: "SessionStart"},
		{name: "BeforeAgent", when: atPrompt, like: "BeforeAgent"},
		{name: "AfterTool", when: atTool, like: "AfterTool"},
		{name: "AfterAgent", when: atStop, like: "AfterAgent"},
		{name: "subagent", when: inChild},
	}
}

func (gemini) shell(command string) call {
	return call{name: "run_shell_command", args: object{"command": command, "description": "Run a command"}}
}

func (gemini) settings(r *run) string { return filepath.Join(r.home, ".gemini", "settings.json") }

func (gemini) look() look { return look{ready: "Type your message", dialog: "Allow execution"} }

func (g gemini) prepare(r *run) {
	r.link("gemini", "gemini/node_modules/@google/gemini-cli/bundle/gemini.js")
	r.writeJSON(g.settings(r), object{
		"security": object{"auth": object{"selectedType": "gemini-api-key"}},
		"general":  object{"enableAutoUpdate": false}, "privacy": object{"usageStatisticsEnabled": false},
	})
	r.writeJSON(filepath.Join(r.home, ".gemini", "trustedFolders.json"), object{r.work: "TRUST_FOLDER"})
}

func (g gemini) connect(r *run, server ...string) {
	r.set(g.settings(r), "mcpServers", object{"tundish": object{"command": server[0], "args": server[1:]}})
}

func (gemini) tool(name string, args object) call {
	return call{name: "mcp_tundish_" + name, args: args}
}

// only keeps all hooks for a subagent. The hook after a tool delivers only with --subagents (HOOK-3.2).
func (g gemini) only(r *run, e event) {
	if e.when == inChild {
		return
	}
	r.onlyHook(g.settings(r), e)
	if e.when == atTool {
		r.write(g.settings(r), strings.ReplaceAll(r.read(g.settings(r)), " --hook gemini", " --hook gemini --subagents"))
	}
}

func (gemini) errand() call {
	return call{name: "invoke_agent", args: object{"agent_name": "generalist", "prompt": errand + ": run pwd"}}
}

func (gemini) command(r *run, _ event) process {
	return process{
		argv: []string{"gemini", "-m", "gemini-2.5-flash", "-p", prompt},
		env:  []string{"GEMINI_API_KEY=invented-for-the-model", "GOOGLE_GEMINI_BASE_URL=" + r.model.url},
	}
}

// generate is Google's API, which says in the path whether the answer is streamed.
func generate(stream bool) dialect {
	d := dialect{route: ":generateContent", answer: answerGenerate}
	if stream {
		d.route = ":streamGenerateContent"
	}
	d.read = func(body []byte) (question, error) {
		q, err := readGenerate(body)
		q.Stream = stream
		return q, err
	}
	return d
}

func readGenerate(body []byte) (q question, err error) {
	var asked struct {
		Tools    []json.RawMessage
		Contents []struct {
			Role  string
			Parts json.RawMessage
		}
	}
	err = json.Unmarshal(body, &asked)
	q = question{Tools: len(asked.Tools) > 0, Length: len(asked.Contents)}
	for _, c := range asked.Contents[:min(2, len(asked.Contents))] {
		if c.Role == "user" {
			q.User += string(c.Parts)
		}
	}
	return q, err
}

func answerGenerate(w http.ResponseWriter, q question, calls []call) {
	var parts []object
	switch {
	case !q.Tools && !q.Stream: // in a long turn, Gemini CLI asks for JSON that says whether the agent is stuck
		parts = []object{{"text": `{"unproductive_state_analysis":"It makes progress.","unproductive_state_confidence":0}`}}
	case len(calls) == 0: // it takes equal answers for a loop
		parts = []object{{"text": fmt.Sprint(reply, " ", q.Length)}}
	}
	for _, c := range calls {
		parts = append(parts, object{"functionCall": object{"id": c.id, "name": c.name, "args": c.args}})
	}
	say(w, q.Stream, object{
		"candidates": []object{{
			"index": 0, "content": object{"role": "model", "parts": parts}, "finishReason": "STOP",
		}},
		"usageMetadata": object{"promptTokenCount": 10, "candidatesTokenCount": 5, "totalTokenCount": 15},
	})
}
