package mcpserver

import (
	"strings"
	"testing"
)

// Rules: MCP-7.3
func TestWaitingCallReportsProgress(t *testing.T) {
	t.Parallel()
	r := newRaw(t)
	r.send(`{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"_meta":{"progressToken":"p"},"name":"send","arguments":{"to":"a","text":"?","wait":60}}}`)
	if got := r.line(); !strings.Contains(got, `"notifications/progress"`) || !strings.Contains(got, `"progressToken":"p"`) {
		t.Error(got)
	}
}
