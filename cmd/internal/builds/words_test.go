package builds

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/tundish-go/tundish/cmd/internal/builds/login"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain/forges"
)

func listedServers() forges.Servers {
	return forges.Servers{"lab.test": {Kind: forges.GitLab}, "tea.test": {Kind: forges.Gitea, TokenFile: "/token"}}
}

// Rules: SEE-4.3, WATCH-18.1
func TestEachForgeHasItsOwnFindingAboutTheLogin(t *testing.T) {
	facts := buildFacts{now: time.Now(), servers: listedServers()}
	for server, cause := range map[string]string{"github.com": RateLimited, "lab.test": LoginMissing, "tea.test": LoginRefused} {
		alert := WatchAlert{Cause: cause, Forge: facts.servers[server].Kind}
		facts.alerts = append(facts.alerts, storedAlert{WatchAlert: alert, branch: session.Upstream{Server: server}, isOwn: true})
	}
	var got []string
	for _, finding := range facts.findings() {
		got = append(got, finding.Key+": "+finding.Text+"; "+finding.Remedy)
	}
	want := []string{
		": GitHub's rate limit is reached, so no build or review is seen for now; tundish goes on by itself when the limit resets",
		"gitlab login: there is no login for GitLab, so no build or review is seen; " +
			"install glab and run glab auth login, or start your sessions with a token in GITLAB_TOKEN",
		"gitea login: Gitea refuses the login, so no build or review is seen; write a valid token into the token_file that watch.hosts names",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

// tea keeps several logins for one server, and gives the token of the first.
// Rules: SEE-4.3
func TestARefusedLoginOfTeaMustBeRemovedFirst(t *testing.T) {
	facts := buildFacts{now: time.Now(), servers: forges.Servers{"tea.test": {Kind: forges.Gitea}}}
	alert := WatchAlert{Cause: LoginRefused, Forge: forges.Gitea}
	facts.alerts = []storedAlert{{WatchAlert: alert, branch: session.Upstream{Server: "tea.test"}, isOwn: true}}
	ofDoctor := login.Token{}.Renewal(facts.servers.Server("tea.test"))
	for _, remedy := range []string{facts.findings()[0].Remedy, ofDoctor} {
		if !strings.HasPrefix(remedy, "remove the old login with tea login delete NAME, and run") {
			t.Errorf("the remedy is %q", remedy)
		}
	}
}

// Rules: WATCH-18.1
func TestTheAdviceOfCINamesGitHubOnlyForGitHub(t *testing.T) {
	b := &Builds{Program: "tundish", WatchedServers: listedServers}
	for server, want := range map[string][]string{
		"github.com": {"from GitHub", "init --watch;", "with gh pr checks --watch"},
		"lab.test":   {"from GitLab", "init --gitlab lab.test;", "with glab ci status --live"},
		"tea.test":   {"from Gitea", "init --gitea tea.test;", "on the server's page"},
		"new.test":   {"init --gitlab new.test;", "init --gitea new.test;", "on the server's page"},
		"":           {"init --watch;"},
	} {
		got := fmt.Sprint(b.checkRequester(&session.Record{Name: "app"}, b.adviceFor(session.Upstream{Server: server})))
		for _, part := range want {
			if !strings.Contains(got, part) {
				t.Errorf("%q: %q is missing in: %s", server, part, got)
			}
		}
		if server != "github.com" && (strings.Contains(got, "GitHub") || strings.Contains(got, "gh ")) {
			t.Errorf("%q: %s", server, got)
		}
	}
}
