package mcpserver

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Rules: VIEW-16.1, VIEW-16.2
func TestListIncludesDueMessages(t *testing.T) {
	h := newHouse(t, "w").connect()
	_, err := h.inbox.Publish(t.Context(), app.Message{Queue: "q", Key: new("k"), Payload: []byte("7"), Release: inbox.When{At: 1000}})
	if err != nil {
		t.Fatal(err)
	}

	if got := h.good("list", args{}); !strings.Contains(got, `"count":1`) {
		t.Error(got)
	}
	if got := h.good("list", args{"queue": "q", "key": "k"}); !strings.Contains(got, `"id":0`) || !strings.Contains(got, `"payload":7`) {
		t.Error(got)
	}
}
