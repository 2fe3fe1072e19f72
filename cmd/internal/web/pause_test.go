package web

import (
	"net/http"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Rules: SUB-9.6, SUB-9.7
func TestButtonsPauseAndResumeASubscription(t *testing.T) {
	r := threeJobs(t)
	r.subscribe("news", "ann", inbox.DefaultRules("todo"))
	const queue = "/queue?name=todo"
	wantCounts := func(path string, counts map[string]int) {
		t.Helper()
		page := r.get(path)
		for text, want := range counts {
			if got := strings.Count(page, text); got != want {
				t.Errorf("%s has %q %d times, want %d", path, text, got, want)
			}
		}
	}
	wantCounts(queue, map[string]int{"/do/pause": 1, "/do/unpause": 0})
	_, to := r.post("pause", "subscription", "night", "back", queue)
	wantCounts(to, map[string]int{"Running jobs finish": 1, ">paused<": 1, "/do/pause": 0, "/do/unpause": 1})
	wantCounts("/", map[string]int{"night is paused": 1, "/do/unpause": 1})
	_, to = r.post("unpause", "subscription", "night", "back", "/")
	wantCounts(to, map[string]int{"night gives out jobs again.": 1, "paused": 0})
	if status, text := r.post("pause", "subscription", "news"); status != http.StatusBadRequest || !strings.Contains(text, "does not lease") {
		t.Errorf("%d %s", status, text)
	}
}
