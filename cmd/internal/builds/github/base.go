package github

import (
	"context"
	"net/url"
	"strings"

	gh "github.com/google/go-github/v93/github"

	"github.com/tundish-go/tundish/cmd/internal/builds/rest"
)

// targetBranch is the branch that a pull request merges into.
type targetBranch struct{ repo, branch string }

// targetFacts is what GitHub shows about a target branch to anybody who can read the repository.
type targetFacts struct {
	Head     string
	Required []string `json:",omitempty"` // the checks that its protection requires
}

func (poll *branchPoll) fetchTarget(ctx context.Context, t targetBranch) (targetFacts, error) {
	return rest.Get(ctx, poll.SharedCache(), repoPath(t.repo, "/branches/%s", rest.EscapePath(t.branch)), func(b *gh.Branch) (targetFacts, bool) {
		facts := targetFacts{Head: b.GetCommit().GetSHA(), Required: b.GetProtection().GetRequiredStatusChecks().GetContexts()}
		return facts, facts.Head != ""
	})
}

// Parents implements builds.Forge.
func (c *Client) Parents(ctx context.Context, repo, commit string) (parents map[string]string, err error) {
	path := repoPath(repo, "/commits?sha=%s&per_page=30", url.QueryEscape(commit))
	err = c.WithAccountFor(repo, func() (err error) {
		parents, err = rest.Get(ctx, c.Uncached(), path, func(commits []*gh.RepositoryCommit) (map[string]string, bool) {
			found := map[string]string{}
			for _, listed := range commits {
				if found[listed.GetSHA()] = ""; listed != nil && len(listed.Parents) > 0 {
					found[listed.GetSHA()] = listed.Parents[0].GetSHA()
				}
			}
			return found, len(found) > 0
		})
		return err
	})
	return parents, err
}

// definitionOf returns the part of a forge.Check.Group that is the same on all branches, so that a
// check can be matched with its counterpart on the base branch. For a workflow, it drops the event.
// For an app's check, it drops the index of the repository.
func definitionOf(group string) string {
	if strings.HasPrefix(group, workflowGroup) {
		return group[:strings.LastIndexByte(group, ' ')]
	}
	_, definition, _ := strings.Cut(group, " ")
	return definition
}
