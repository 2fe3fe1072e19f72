package forges

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// Rules: WATCH-3.1, WATCH-18.1
func TestEachServerHasItsAddresses(t *testing.T) {
	for name, c := range map[string]struct {
		entry        Entry
		api, address string
	}{
		"github.com":     {Entry{}, "https://api.github.com", "https://github.com"},
		"acme.ghe.com":   {Entry{}, "https://api.acme.ghe.com", "https://acme.ghe.com"},
		"ghe.test":       {Entry{}, "https://ghe.test/api/v3", "https://ghe.test"},
		"gitlab.com":     {Entry{Kind: GitLab}, "https://gitlab.com/api/v4", "https://gitlab.com"},
		"port.test":      {Entry{Kind: Gitea, API: "https://port.test:3000/git/api/v1/"}, "https://port.test:3000/git/api/v1", "https://port.test:3000/git"},
		"elsewhere.test": {Entry{Kind: GitLab, API: "https://api.test/api/v4"}, "https://api.test/api/v4", "https://elsewhere.test"},
	} {
		if got := (Servers{name: c.entry}).Server(name); got.API != c.api || got.Address() != c.address {
			t.Errorf("%s has the API %s and the address %s", name, got.API, got.Address())
		}
	}
}

// Rules: WATCH-18.2
func TestAVariablesTokenGoesOnlyToTheServerThatItIsFor(t *testing.T) {
	one := Servers{"a.test": {Kind: GitLab}, "ghe.test": {}}
	two := Servers{"a.test": {Kind: GitLab}, "b.test": {Kind: GitLab}}
	for _, c := range []struct {
		listed Servers
		named  string
		want   bool
	}{
		{one, "", true}, {one, "b.test", false}, {one, "a.test.evil.test", false},
		{two, "", false}, {two, "A.test", true}, {two, "https://a.test:8443/", true}, {two, "https://b.test/a.test", false},
	} {
		variables := c.listed.Server("a.test").TokenVariables(func(string) string { return c.named })
		if slices.Contains(variables, "GITLAB_TOKEN") != c.want {
			t.Errorf("with %v and GITLAB_HOST=%s, a.test gets %v", c.listed, c.named, variables)
		}
	}
}

// Rules: WATCH-18.2
func TestServerWithATokenFileGetsOnlyAVariableThatNamesIt(t *testing.T) {
	for _, forge := range All() {
		server := Servers{"a.test": {Kind: forge.Kind, TokenFile: "/missing"}}.Server("a.test")
		if got := server.TokenVariables(func(string) string { return "" }); got != nil {
			t.Errorf("a server of %s gets %v", forge.Title, got)
		}
		if got := server.TokenVariables(func(string) string { return "a.test" }); (got != nil) != (forge.Token.ServerVariable != "") {
			t.Errorf("a server of %s that is named gets %v", forge.Title, got)
		}
	}
}

// Rules: WATCH-3.7
func TestApprovalCoversEachKeyAndKeepsTheReleasedForm(t *testing.T) {
	got := Servers{"a": {}, "b": {API: "https://b/v3"}, "c": {Kind: Gitea}, "d": {TokenFile: "/t"}}.Approval()
	want := map[string]string{"a": "", "b": "https://b/v3", "c": `{"kind":"gitea"}`, "d": `{"token_file":"/t"}`}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

// Rules: WATCH-18.3
func TestAServerIsGivenByItsNameOrItsAddress(t *testing.T) {
	const refused = "refused"
	for text, want := range map[string]string{
		"A.test": "", "https://a.test/": "", "https://a.test/api/v1": "",
		"a.test:3000":                "https://a.test:3000/api/v1",
		"http://a.test:3000":         "http://a.test:3000/api/v1",
		"https://a.test/git/api/v1/": "https://a.test/git/api/v1",

		"": refused, "--wake": refused, "a.test:": refused, "a.test:99999": refused, "a.test, b.test": refused,
		"https://a.test/me/app": refused, "git@a.test:me/app.git": refused, "https://me:secret@a.test": refused,
	} {
		name, entry, ok := Gitea.Forge().ParseServer(text)
		if ok != (want != refused) || ok && (name != "a.test" || entry != Entry{Kind: Gitea, API: want}) {
			t.Errorf("%q: got %q, %+v, %v; want %q", text, name, entry, ok, want)
		}
	}
}

// Rules: WATCH-11.1, WATCH-18.1
func TestALinkKeepsItsPortAndStaysOnItsServer(t *testing.T) {
	server := Servers{"a.test": {Kind: GitLab, API: "https://a.test:8443/api/v4"}}.Server("a.test")
	const own = "https://a.test:8443/me/app/-/merge_requests/7"
	for link, want := range map[string]string{
		"https://a.test:8443/up/app/-/merge_requests/7": "https://a.test:8443/up/app/-/merge_requests/7",
		"https://a.test/up/app/-/merge_requests/7":      "https://a.test/up/app/-/merge_requests/7",

		"": own, "https://a.test:8443@b.test/7": own, "https://a.test.b.test/7": own, "https://a.test:84430/7": own,
	} {
		if got := server.PullPage("me/app", 7, link); got != want {
			t.Errorf("%q: got %s, want %s", link, got, want)
		}
	}
	if got := server.CommitPage("me/app", "abc"); got != "https://a.test:8443/me/app/-/commit/abc" {
		t.Errorf("the page of a commit is %s", got)
	}
}

// Rules: WATCH-18.4
func TestTheCommandThatWatchesAServerHasOnlyAPlainName(t *testing.T) {
	for name, want := range map[string]string{"a.test": "a.test", "a.test&&id": "HOST", "-x": "HOST"} {
		if got := HowToWatch("tundish", name); !strings.Contains(got, "tundish init --gitlab "+want+";") || !strings.Contains(got, "--gitea "+want+";") {
			t.Errorf("%q: got %s", name, got)
		}
	}
}

func TestPageIsNoRepository(t *testing.T) {
	listed := Servers{"lab": {Kind: GitLab}, "tea": {Kind: Gitea, API: "https://tea/git/api/v1"}}
	for text, want := range map[string]bool{
		"github.com/me/app": true, "github.com/me/app/pulls": false, "github.com/me/..": false,
		"lab/shop/web/app": true, "lab/shop/app/-/merge_requests/7": false, "lab/app": false,
		"tea/git/me/app": true, "tea/git/app": true, "tea/me/app/pulls": false,
	} {
		if name, path, _ := strings.Cut(text, "/"); listed.Server(name).CanHave(path) != want {
			t.Errorf("%s is a repository: want %v", text, want)
		}
	}
}
