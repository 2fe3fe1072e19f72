package builds

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
)

// Rules: SES-9.21
func TestStatusNamesTheServersOfBranchesWithTheSameName(t *testing.T) {
	on := func(host, name string) WatchedBranch {
		upstream := rules.Upstream{Server: host, RealServer: host, Repo: "me/app", Branch: name}
		return WatchedBranch{Assignment: rules.Assignment{Upstream: upstream}}
	}
	facts := buildFacts{folderExists: folderExists, branches: []WatchedBranch{on("github.com", "fix"), on("ghe.test", "fix"), on("ghe.test", "pay")}}
	var names []string
	for _, branch := range facts.statuses() {
		names = append(names, branch.Name)
	}
	if diff := cmp.Diff([]string{"fix on github.com", "fix on ghe.test", "pay"}, names); diff != "" {
		t.Error(diff)
	}
}
