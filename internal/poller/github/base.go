package github

import (
	"context"
	"strings"

	gh "github.com/google/go-github/v93/github"

	"github.com/tundish-go/tundish/domain/forge"
	"github.com/tundish-go/tundish/internal/domain/verdict"
)

// targetBranch is the branch that a pull request goes into.
type targetBranch struct{ repo, branch string }

// targetFacts are what GitHub shows any reader of such a branch.
type targetFacts struct {
	Head     string
	Parent   string   `json:",omitempty"`
	Required []string `json:",omitempty"` // the checks that its protection requires
}

func (s *branchPoll) fetchTarget(ctx context.Context, t targetBranch) (targetFacts, error) {
	return get(ctx, s.sharedCache(), repoPath(t.repo, "/branches/%s", escapePath(t.branch)), func(b *gh.Branch) (targetFacts, bool) {
		facts := targetFacts{Head: b.GetCommit().GetSHA(), Required: b.GetProtection().GetRequiredStatusChecks().GetContexts()}
		if b.Commit != nil && len(b.Commit.Parents) > 0 {
			facts.Parent = b.Commit.Parents[0].GetSHA()
		}
		return facts, facts.Head != ""
	})
}

// base returns the branch that the work will go into: that of an open pull request, or else the
// default branch. It reports false for the default branch itself.
func (s *branchPoll) base() (targetBranch, bool) {
	if len(s.targets) > 0 {
		return s.targets[0], true
	}
	return targetBranch{s.repo.Name, s.repo.Default}, !s.look.Default && s.repo.Default != ""
}

// baseReader finds the failures of the base branch. It asks for each commit at most once, and only
// when a failure is news (WATCH-9.2).
type baseReader struct {
	poll    *branchPoll
	base    targetBranch
	commits []string                 // the head and its parent; nil until they were asked for
	checks  map[string][]forge.Check // by commit; nil for one that cannot be read
}

// findFailure returns the failure of a check's counterpart on the base. While the head of a busy base
// has no result for that check, the commit before it counts.
func (r *baseReader) findFailure(ctx context.Context, id verdict.CheckID) *verdict.BaseFailure {
	if r.commits == nil {
		facts, _ := r.poll.fetchTarget(ctx, r.base) // without it, nothing is claimed
		r.commits = append([]string{}, strings.Fields(facts.Head+" "+facts.Parent)...)
	}
	for _, commit := range r.commits {
		checks := r.checksOf(ctx, commit)
		hasPassed := false
		for _, c := range checks {
			if c.Key != id.Key || definitionOf(c.Group) != definitionOf(id.Group) {
				continue
			}
			if c.Result == forge.Red {
				return &verdict.BaseFailure{Branch: r.base.branch, Commit: commit, Step: c.Step, TimedOut: c.TimedOut, Cause: c.Cause}
			}
			hasPassed = hasPassed || c.Result == forge.Green
		}
		if hasPassed || checks == nil {
			break
		}
	}
	return nil
}

func (r *baseReader) checksOf(ctx context.Context, commit string) []forge.Check {
	if checks, asked := r.checks[commit]; asked {
		return checks
	}

	// Branches share their base, so the process keeps its last answers for conditional requests.
	client := r.poll.Client
	if len(client.basePages) > maxBasePages {
		clear(client.basePages)
	}
	base := branchPoll{
		cache: cache{Client: client, previous: client.basePages, current: client.basePages},
		look:  forge.Look{Branch: r.base.branch, Head: commit, Time: r.poll.look.Time},
		repo:  repository{Name: r.base.repo}, checkRepos: []string{r.base.repo}, isBase: true,
	}
	r.checks[commit] = nil
	if base.findChecks(ctx) == nil {
		r.checks[commit] = append([]forge.Check{}, base.look.Checks...)
	}
	return r.checks[commit]
}

// maxBasePages bounds Client.basePages. A commit takes three pages, and one for each red run.
const maxBasePages = 200

// definitionOf returns the part of a group that is the same on all branches: a workflow without
// the event that has started it, or an app's check without the repository that it reports to.
func definitionOf(group string) string {
	if strings.HasPrefix(group, workflowGroup) {
		return group[:strings.LastIndexByte(group, ' ')]
	}
	_, definition, _ := strings.Cut(group, " ")
	return definition
}
