package forges

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/internal/test/table"
)

func TestOnlyGitHubIsWatchedWithoutBeingListed(t *testing.T) {
	for name, want := range map[string]bool{PublicGitHub: true, "git.example": true, "other.example": false} {
		if got := (Servers{"git.example": {}}).Watches(name); got != want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestAServerWithHiddenCharactersOrAnOverlongNameIsRefused(t *testing.T) {
	for _, text := range []string{"git.example/\x1b/api/v4", strings.Repeat("a", 254)} {
		if _, _, ok := GitLab.Forge().ParseServer(text); ok {
			t.Errorf("%q is accepted", text)
		}
	}
}

func TestANameThatOnlyEndsLikeGitHubIsAnotherServer(t *testing.T) {
	if api := (Servers{}).Server("mygithub.com").API; api != "https://mygithub.com/api/v3" {
		t.Errorf("its API is %s", api)
	}
}

func TestAPortCountsForTheLoginOnlyIfThePagesAndTheToolHaveIt(t *testing.T) {
	row := table.Of(t, Entry{Kind: GitLab, API: "https://git.example:8443/api/v4"}, func(e Entry) string {
		return strings.Join(Servers{"git.example": e}.Server("git.example").LoginNames(), " ")
	})
	row("a port", "git.example git.example:8443", nil)
	row("no port", "git.example", func(e *Entry) { e.API = "" })
	row("only a proxy's port", "git.example", func(e *Entry) { e.API = "https://git.example:8443/proxy" })
	row("GitHub", "git.example", func(e *Entry) { *e = Entry{API: "https://git.example:8443/api/v3"} })
}
