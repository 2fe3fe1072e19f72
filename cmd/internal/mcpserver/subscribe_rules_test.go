package mcpserver

import (
	"strings"
	"testing"
)

// Rules: CMD-2.7, CMD-2.10
func TestSubscribeWithoutAQueueChangesOnlyTheRulesThatAreNotEmpty(t *testing.T) {
	h := newHouse(t, "a").connect()
	h.good("subscribe", map[string]any{"name": "few", "queue": "other", "limit": 2})
	got := h.good("subscribe", map[string]any{"name": "few", "select": "latest", "limit": 0})
	if !strings.Contains(got, `"queue":"other","select":"latest","limit":2`) {
		t.Error(got)
	}
}
