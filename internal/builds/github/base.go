package github

import (
	"context"
	"strings"

	gh "github.com/google/go-github/v93/github"

	"github.com/tundish-go/tundish/domain/forge"
	"github.com/tundish-go/tundish/internal/builds/rest"
	"github.com/tundish-go/tundish/internal/domain/verdict"
)

// targetBranch is the branch that a pull request merges into.
type targetBranch struct{ repo, branch string }

// targetFacts is what GitHub shows about a target branch to anybody who can read the repository.
type targetFacts struct {
	Head     string
	Parent   string   `json:",omitempty"` // the first parent of Head
	Required []string `json:",omitempty"` // the checks that its protection requires
}

func (poll *branchPoll) fetchTarget(ctx context.Context, t targetBranch) (targetFacts, error) {
	return rest.Get(ctx, poll.SharedCache(), repoPath(t.repo, "/branches/%s", rest.EscapePath(t.branch)), func(b *gh.Branch) (targetFacts, bool) {
		facts := targetFacts{Head: b.GetCommit().GetSHA(), Required: b.GetProtection().GetRequiredStatusChecks().GetContexts()}
		if b.Commit != nil && len(b.Commit.Parents) > 0 {
			facts.Parent = b.Commit.Parents[0].GetSHA()
		}
		return facts, facts.Head != ""
	})
}

// base returns the branch that the work will be merged into: the target of an open pull request, or
// else the default branch. The boolean is false if there is none, as for the default branch itself.
func (poll *branchPoll) base() (targetBranch, bool) {
	if len(poll.targets) > 0 {
		return poll.targets[0], true
	}
	return targetBranch{poll.repo.Name, poll.repo.Default}, !poll.look.Default && poll.repo.Default != ""
}

// baseReader finds out whether a failed check also fails on the base branch. It is used only for a
// failure that is new or shared, and fetches the checks of each commit at most once (WATCH-9.2).
type baseReader struct {
	poll    *branchPoll
	base    targetBranch
	commits []string               // the base's head and its parent; nil until they have been fetched
	looks   map[string]*forge.Look // by commit; nil if its checks could not be fetched
}

// findFailure returns the failure of the same check on the base branch, or nil. If the base's head
// has no result for that check yet, as is common on a busy branch, the result of the head's parent
// commit is used.
func (r *baseReader) findFailure(ctx context.Context, id verdict.CheckID) *verdict.BaseFailure {
	for _, commit := range r.newestCommits(ctx) {
		switch c, isRead := r.findCheck(ctx, commit, id); {
		case c.Result == forge.Red:
			return &verdict.BaseFailure{Branch: r.base.branch, Commit: commit, Step: c.Step, TimedOut: c.TimedOut, Cause: c.Details.EvidenceOr(c.Cause)}
		case c.Result == forge.Green, !isRead:
			return nil
		}
	}
	return nil
}

// passes reports whether the same check has passed at the head of the base branch.
func (r *baseReader) passes(ctx context.Context, id verdict.CheckID) bool {
	commits := r.newestCommits(ctx)
	if len(commits) == 0 {
		return false
	}
	check, _ := r.findCheck(ctx, commits[0], id)
	return check.Result == forge.Green
}

// newestCommits returns the base's head and its parent, or nothing if they cannot be fetched.
func (r *baseReader) newestCommits(ctx context.Context) []string {
	if r.commits == nil {
		facts, err := r.poll.fetchTarget(ctx, r.base) // after an error there are no commits, and so nothing is claimed
		r.poll.Mention(rest.IgnoreUnavailable(err))
		r.commits = append([]string{}, strings.Fields(facts.Head+" "+facts.Parent)...)
	}
	return r.commits
}

// findCheck returns the counterpart of a check on a commit of the base, or the zero value. Of several, a red one
// goes before a green one, and that before the others.
func (r *baseReader) findCheck(ctx context.Context, commit string, id verdict.CheckID) (found forge.Check, isRead bool) {
	look := r.lookAt(ctx, commit)
	if look == nil {
		return found, false
	}
	for _, c := range look.Checks {
		isSame := !c.Unprompted && c.Key == id.Key && definitionOf(c.Group) == definitionOf(id.Group)
		if isSame && c.Result > found.Result {
			found = c
		}
	}
	return found, true
}

// lookAt returns the checks of a commit on the base branch, or nil if they cannot be fetched.
func (r *baseReader) lookAt(ctx context.Context, commit string) *forge.Look {
	if look, asked := r.looks[commit]; asked {
		return look
	}
	base := branchPoll{
		adapter: r.poll.adapter, Cache: r.poll.ProcessCache(),
		look: forge.Look{Branch: r.base.branch, Head: commit, Time: r.poll.look.Time, Default: r.base.branch == r.poll.repo.Default},
		repo: repository{Name: r.base.repo}, checkRepos: []string{r.base.repo}, isBase: true,
	}
	r.looks[commit] = nil
	base.findChecks(ctx)
	r.poll.Mention(base.look.Details.FirstGap())
	if !base.look.Details.Lacks(verdict.OfChecks) {
		r.looks[commit] = &base.look
	}
	return r.looks[commit]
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
