package host_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/host"
)

// What each host says and takes at each of its events, to the byte: testdata/output has a
// file for each host.
// Rules: HOOK-1.2
func TestEachHostsOutputHasItsRecordedForm(t *testing.T) {
	for _, name := range host.Names() {
		h, _ := host.Find(name)
		var got strings.Builder
		fmt.Fprintf(&got, "proven=%t stdin=%t tells_of_subagents=%t max_bytes=%d variable=%s\n", h.Proven, h.Stdin, h.ReportsSubagents, h.MaxBytes, h.EventVariable)
		events := h.Events
		if events == nil {
			e, _ := h.Event("anything")
			events = []host.Event{e}
		}
		for _, e := range events {
			fmt.Fprintf(&got, "\n%s continues=%t child=%t\n%s", e.Name, e.Continues, e.AboutSubagent, e.Wrap("Mail \"x\" <b>\n"))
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
		if _, ok := host.Find(name); ok {
			t.Errorf("%q is a host", name)
		}
	}
}

// What decides whether a hook pulls.
// Rules: HOOK-1.1, HOOK-1.4, HOOK-3.1
func TestEventAndSubagentDecideWhetherAHookPulls(t *testing.T) {
	for _, row := range []struct {
		name, given string
		in          host.Input
		subagents   bool
		want        string // the event; empty: none, and nothing to tell
		why         string // or that is told
	}{
		{name: "claude-code", in: host.Input{Event: "Stop"}, want: "Stop"},
		{name: "claude-code", in: host.Input{Event: "Stop"}, given: "SessionStart", want: "Stop"},
		{name: "claude-code", given: "SessionStart", want: "SessionStart"},
		{name: "claude-code", why: "neither hook_event_name on standard input nor --event"},
		{name: "claude-code", in: host.Input{Event: "PreCompact"}, why: "takes no text at the event PreCompact, but at SessionStart"},
		{name: "claude-code", in: host.Input{Event: "PreCompact"}, given: "Stop", why: "PreCompact"},
		{name: "claude-code", in: host.Input{Event: "stop"}, why: "stop"},
		{name: "claude-code", in: host.Input{Event: "PostToolUse", Subagent: true}},
		{name: "claude-code", in: host.Input{Event: "PostToolUse", Subagent: true}, subagents: true, want: "PostToolUse"},
		{name: "claude-code", in: host.Input{Event: "SubagentStart"}},
		{name: "claude-code", in: host.Input{Event: "SubagentStop"}, subagents: true, want: "SubagentStop"},
		{name: "claude-code", in: host.Input{Event: "PostToolUse", Partial: true}, why: "a subagent could not be told"},
		{name: "claude-code", in: host.Input{Event: "PostToolUse", Partial: true}, subagents: true, want: "PostToolUse"},
		{name: "claude-code", in: host.Input{Partial: true}, given: "Stop", why: "a subagent could not be told"},
		{name: "claude-code", in: host.Input{Partial: true}, why: "not one whole JSON object with a hook_event_name"},
		{name: "codex", in: host.Input{Event: "UserPromptSubmit", Subagent: true}},
		{name: "codex", in: host.Input{Event: "PostToolBatch"}, why: "PostToolBatch"},
		{name: "claude-code", in: host.Input{Partial: true, TooLong: true}, why: "1 MiB"},
		{name: "claude-code", in: host.Input{Event: "Stop", Partial: true, TooLong: true}, why: "1 MiB"},
		{name: "gemini", in: host.Input{Event: "AfterTool", Partial: true}, want: "AfterTool"},
		{name: "opencode", in: host.Input{Event: "chat.message", Subagent: true}},
		{name: "gaff", in: host.Input{Event: "prompt"}, given: "stop", want: "prompt"},
		{name: "gaff", given: "stop", want: "stop"},
		{name: "gaff", why: "neither GAFF_EVENT nor --event"},
		{name: "cursor", in: host.Input{Event: "stop", Ending: true}},
		{name: "cursor", in: host.Input{Event: "postToolUse", Ending: true}, want: "postToolUse"},
		{name: "copilot", in: host.Input{Subagent: true}, given: "postToolUse"},
		{name: "text", want: "-"},
		{name: "text", given: "whatever", want: "whatever"},
	} {
		h, _ := host.Find(row.name)
		e, why, ok := h.EventFor(row.in, row.given, row.subagents)
		got := ""
		if ok {
			got = e.Name
			if got == "" {
				got = "-"
			}
		}
		if got != row.want || (row.why == "") != (why == "") || !strings.Contains(why, row.why) {
			t.Errorf("%s %+v: event %q, told %q", row.name, row, got, why)
		}
	}
}
