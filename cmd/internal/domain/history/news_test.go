package history

import (
	"testing"

	"github.com/tundish-go/tundish/domain/forges"
)

// Rules: WATCH-18.1
func TestNewsHasTheWordsOfItsForge(t *testing.T) {
	closed := Entry{Event: Event{Kind: News, Reason: "closed", Branch: "fix", Pull: 7, Forge: forges.GitLab}}
	if got := closed.newsFacts(); got != "the end of the merge request of fix, merge request !7" {
		t.Error(got)
	}
	outage := Mail{ID: 1, NewsKind: "unreachable", Branch: "fix", Forge: forges.Gitea}
	if got := outage.name(); got != "a failure to see Gitea's news of fix (mail 1)" {
		t.Error(got)
	}
}
