package session

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain/forges"
)

// Rules: SES-9.14, SES-9.20
func TestBranchesDifferOnlyIfTheirServersAreKnownToDiffer(t *testing.T) {
	hosts := RealServers{"home": "github.com", "work": "ghe.test", "ghe.test": "ghe.test"}
	on := func(host string) Upstream {
		return hosts.Resolve(Upstream{Server: host, Repo: "me/app", Branch: "fix"})
	}
	for _, c := range []struct {
		first, second string
		same          bool
		name          string // of the first, in a list with the second
	}{
		{"github.com", "github.com", true, "fix"},
		{"home", "github.com", true, "fix"},
		{"work", "ghe.test", true, "fix"},
		{"unresolved", "github.com", true, "fix"},
		{"unresolved", "work", true, "fix"},
		{"github.com", "ghe.test", false, "fix on github.com"},
		{"work", "home", false, "fix on ghe.test"},
	} {
		first, second := on(c.first), on(c.second)
		if first.Same(second) != c.same || second.Same(first) != c.same {
			t.Errorf("on %s and %s, Same should be %t", c.first, c.second, c.same)
		}
		if name := first.Branch + first.OnServer([]Upstream{first, second}); name != c.name {
			t.Errorf("on %s beside %s, the name is %q, want %q", c.first, c.second, name, c.name)
		}
	}
}

// Rules: SES-9.15
func TestOnlyThePollersNewsFromAnotherServerHasANewSubscription(t *testing.T) {
	for _, c := range []struct {
		recipe, realHost string
		keepsName        bool
	}{
		{"github-watch", "", true},
		{"github-watch", "github.com", true},
		{"github-watch", "ghe.test", false},
		{"github-ci", "ghe.test", true},
	} {
		s := BranchSubscription{c.recipe, Upstream{Server: "alias", RealServer: c.realHost, Repo: "me/app", Branch: "fix"}}
		if keepsName := s.Name("ann") == s.NameWithoutServer("ann"); keepsName != c.keepsName {
			t.Errorf("%s on %q: keeps its name: %t, want %t", c.recipe, c.realHost, keepsName, c.keepsName)
		}
	}
}

// Each branch is written as HOST:NAME. ghe.test is watched, and work is an alias of it. The poller has
// not recorded the real name of ghe.test itself yet.
// Rules: SES-9.23
func TestTheChecksAreRequestedFromTheOriginalAndNotFromAMirror(t *testing.T) {
	hosts := RealServers{"work": "ghe.test", "gitlab.test": "gitlab.test"}
	parse := func(text string) Upstream {
		host, name, _ := strings.Cut(text, ":")
		return hosts.Resolve(Upstream{Server: host, Branch: name})
	}
	for name, c := range map[string]struct{ latestFirst, target, want string }{
		"not pushed":                {"", "github.com:fix", "github.com:fix"},
		"two branches":              {"github.com:main github.com:fix", "github.com:fix", "github.com:main"},
		"an unwatched mirror":       {"gitlab.test:fix github.com:fix", "github.com:fix", "github.com:fix"},
		"a new unwatched mirror":    {"new.test:fix github.com:fix", "github.com:fix", "github.com:fix"},
		"an unwatched origin":       {"gitlab.test:fix github.com:fix", "gitlab.test:fix", "github.com:fix"},
		"a watched mirror":          {"github.com:fix ghe.test:fix", "ghe.test:fix", "ghe.test:fix"},
		"an alias of the origin":    {"work:fix ghe.test:wip", "ghe.test:fix", "work:fix"},
		"only another watched host": {"github.com:fix", "ghe.test:fix", "github.com:fix"},
		"only the mirror":           {"gitlab.test:fix", "github.com:fix", "gitlab.test:fix"},
		"a detached HEAD":           {"gitlab.test:fix work:fix github.com:fix", "", "work:fix"},
	} {
		var pushedTo []Upstream
		for text := range strings.FieldsSeq(c.latestFirst) {
			pushedTo = append(pushedTo, parse(text))
		}
		if got := BranchToAskAbout(pushedTo, parse(c.target), forges.Servers{"ghe.test": {}}); got != parse(c.want) {
			t.Errorf("%s: got %+v, want %s", name, got, c.want)
		}
	}
}
