package web

import (
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/short"
)

// Rules: VIEW-9.8
func TestPagesAndMetricsMarkACountThatIsABound(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	rules := inbox.DefaultRules("q")
	rules.Filter = "any(range(50000); . < 0)"
	r.subscribe("slow", "ann", rules)
	for range 500 {
		r.publish("q", "k", "1")
	}
	for _, path := range []string{"/", "/queue?name=q", "/agent?name=ann"} {
		inOrder(t, r.get(path), "at most ")
	}
	if _, text, _ := r.ask("GET", "/metrics", "", bearer("token")); figures(t, text)["unread_is_bound "] != 1 {
		t.Error(text)
	}
}
