package agent_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/internal/agent"
)

// What each host says and takes at each of its events, to the byte: testdata/output has a
// file for each host.
// Rules: HOOK-1.2
func TestHOOK1_Forms(t *testing.T) {
	for _, name := range agent.Names() {
		h, _ := agent.Find(name)
		var got strings.Builder
		fmt.Fprintf(&got, "proven=%t stdin=%t tells_of_subagents=%t max_bytes=%d variable=%s\n", h.Proven, h.Stdin, h.ReportsSubagents, h.MaxBytes, h.Variable)
		events := h.Events
		if events == nil {
			e, _ := h.Event("anything")
			events = []agent.Event{e}
		}
		for _, e := range events {
			fmt.Fprintf(&got, "\n%s continues=%t child=%t\n%s", e.Name, e.Continues, e.Child, e.Wrap("Mail \"x\" <b>\n"))
			if empty := e.Wrap(""); len(empty) > 0 {
				t.Errorf("%s %s prints %s of nothing", name, e.Name, empty)
			}
		}
		want, err := os.ReadFile("testdata/output/" + name + ".txt")
		if err != nil || got.String() != string(want) {
			t.Errorf("%s (%v) is now:\n%s", name, err, got.String())
		}
	}
	for _, name := range []string{"", "claude", "Codex", "text "} {
		if _, ok := agent.Find(name); ok {
			t.Errorf("%q is a host", name)
		}
	}
}

// What decides whether a hook pulls.
// Rules: HOOK-1.1, HOOK-1.4, HOOK-3.1
func TestHOOK3_Occasion(t *testing.T) {
	for _, row := range []struct {
		host, given string
		in          agent.Input
		subagents   bool
		want        string // the event; empty: none, and nothing to tell
		why         string // or that is told
	}{
		{host: "claude-code", in: agent.Input{Event: "Stop"}, want: "Stop"},
		{host: "claude-code", in: agent.Input{Event: "Stop"}, given: "SessionStart", want: "Stop"},
		{host: "claude-code", given: "SessionStart", want: "SessionStart"},
		{host: "claude-code", why: "neither hook_event_name on standard input nor --event"},
		{host: "claude-code", in: agent.Input{Event: "PreCompact"}, why: "takes no text at the event PreCompact, but at SessionStart"},
		{host: "claude-code", in: agent.Input{Event: "PreCompact"}, given: "Stop", why: "PreCompact"},
		{host: "claude-code", in: agent.Input{Event: "stop"}, why: "stop"},
		{host: "claude-code", in: agent.Input{Event: "PostToolUse", Subagent: true}},
		{host: "claude-code", in: agent.Input{Event: "PostToolUse", Subagent: true}, subagents: true, want: "PostToolUse"},
		{host: "claude-code", in: agent.Input{Event: "SubagentStart"}},
		{host: "claude-code", in: agent.Input{Event: "SubagentStop"}, subagents: true, want: "SubagentStop"},
		{host: "claude-code", in: agent.Input{Event: "PostToolUse", Partial: true}, why: "a subagent could not be told"},
		{host: "claude-code", in: agent.Input{Event: "PostToolUse", Partial: true}, subagents: true, want: "PostToolUse"},
		{host: "claude-code", in: agent.Input{Partial: true}, given: "Stop", why: "a subagent could not be told"},
		{host: "claude-code", in: agent.Input{Partial: true}, why: "not one whole JSON object with a hook_event_name"},
		{host: "codex", in: agent.Input{Event: "UserPromptSubmit", Subagent: true}},
		{host: "codex", in: agent.Input{Event: "PostToolBatch"}, why: "PostToolBatch"},
		{host: "claude-code", in: agent.Input{Partial: true, Long: true}, why: "1 MiB"},
		{host: "claude-code", in: agent.Input{Event: "Stop", Partial: true, Long: true}, why: "1 MiB"},
		{host: "gemini", in: agent.Input{Event: "AfterTool", Partial: true}, want: "AfterTool"},
		{host: "opencode", in: agent.Input{Event: "chat.message", Subagent: true}},
		{host: "gaff", in: agent.Input{Event: "prompt"}, given: "stop", want: "prompt"},
		{host: "gaff", given: "stop", want: "stop"},
		{host: "gaff", why: "neither GAFF_EVENT nor --event"},
		{host: "cursor", in: agent.Input{Event: "stop", Ending: true}},
		{host: "cursor", in: agent.Input{Event: "postToolUse", Ending: true}, want: "postToolUse"},
		{host: "copilot", in: agent.Input{Subagent: true}, given: "postToolUse"},
		{host: "text", want: "-"},
		{host: "text", given: "whatever", want: "whatever"},
	} {
		h, _ := agent.Find(row.host)
		e, why, ok := h.EventFor(row.in, row.given, row.subagents)
		got := ""
		if ok {
			got = e.Name
			if got == "" {
				got = "-"
			}
		}
		if got != row.want || (row.why == "") != (why == "") || !strings.Contains(why, row.why) {
			t.Errorf("%s %+v: event %q, told %q", row.host, row, got, why)
		}
	}
}
