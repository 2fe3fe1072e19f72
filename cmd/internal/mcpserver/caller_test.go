package mcpserver

import (
	"strings"
	"testing"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/tundish-go/tundish/cmd/internal/session"
)

// One server serves several conversations, each under its own name.
// Rules: SES-5.10
func TestEachCallHasItsSession(t *testing.T) {
	h := newHouse(t, "", func(h *house) {
		h.deps.Host, h.deps.Role = "codex", "codex"
		h.deps.Caller = func(id string) session.Caller {
			if id == "exec" {
				return session.Caller{Host: "codex", Sender: "codex.run"}
			}
			return session.Caller{Host: "codex", Name: id, Sender: id, Also: []string{"codex"}}
		}
	}).connect()
	for _, step := range []struct {
		thread, tool string
		arguments    args
		want         string
	}{
		{"one", "send", args{"to": "two", "text": "hello"}, `"id":1`},
		{"one", "pull", args{"as": "two"}, "serves the subscriber one only"},
		{"two", "pull", args{}, "#1] from one;"},
		{"exec", "send", args{"to": "codex", "text": "to the role"}, `"id":2`},
		{"exec", "pull", args{}, "gets no mail"},
		{"two", "pull", args{}, "#2] from codex.run;"},
		{"two", "ack", args{"ids": []int{2}}, `"subscription":"mail:codex"`},
	} {
		result, err := h.session.CallTool(t.Context(), &sdk.CallToolParams{Meta: sdk.Meta{"threadId": step.thread}, Name: step.tool, Arguments: step.arguments})
		h.must(err)
		if got := textOf(t, result); !strings.Contains(got, step.want) {
			t.Errorf("%+v: %s", step, got)
		}
	}
}
