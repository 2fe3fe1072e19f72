package gitlab

import (
	"context"
	"slices"
	"sync"

	"github.com/tundish-go/tundish/domain/forge"
	"github.com/tundish-go/tundish/internal/domain/verdict"
)

// base returns the branch that the work will be merged into: the target of an open merge request, or else
// the default branch. The name is empty if there is none, as for the default branch itself.
func (poll *branchPoll) base() (project int64, name string) {
	for _, request := range poll.requests {
		if !request.isClosed() {
			return request.Target, request.TargetBranch
		}
	}
	if poll.look.Default {
		return 0, ""
	}
	return poll.project.ID, poll.project.DefaultBranch
}

// baseReader returns verdict.Details.OnBase for a poll. If the base's head has no result for a check yet, as
// is common on a busy branch, that of its parent is used (WATCH-9.2).
func (c *Client) baseReader(ctx context.Context, poll *branchPoll) func(verdict.CheckID) *verdict.BaseFailure {
	projectID, name := poll.base()
	if name == "" {
		return nil
	}
	lookAt := func(commit string) forge.Look {
		base := c.newPoll(c.ProcessCache(), forge.Look{Branch: name, Head: commit, Time: poll.look.Time})
		base.logs.AreOld = true
		var err error
		if base.project, err = poll.fetchProject(ctx, projectID); err == nil {
			base.findChecks(ctx)
			err = base.look.Details.FirstGap()
		}
		if err != nil {
			c.Mention(err)
			return forge.Look{}
		}
		return base.look
	}
	looks := sync.OnceValue(func() (looks []func() forge.Look) {
		base, err := get[branch](ctx, c.Uncached(), branchPath(projectID, name))
		if err != nil {
			c.Mention(err)
			return nil
		}
		for _, commit := range slices.Concat([]string{base.Commit.ID}, base.Commit.Parents[:min(1, len(base.Commit.Parents))]) {
			looks = append(looks, sync.OnceValue(func() forge.Look { return lookAt(commit) }))
		}
		return looks
	})

	return func(id verdict.CheckID) *verdict.BaseFailure {
		if id.Group == requestGroup {
			id.Group = branchGroup
		}
		for _, fetch := range looks() {
			look := fetch()
			at := slices.IndexFunc(look.Checks, func(check forge.Check) bool { return idOf(check) == id })
			switch {
			case look.Head == "", at >= 0 && look.Checks[at].Result == forge.Green:
				return nil
			case at >= 0 && look.Checks[at].Result == forge.Red:
				return &verdict.BaseFailure{Branch: name, Commit: look.Head, TimedOut: look.Checks[at].TimedOut, Cause: look.Checks[at].Details.Evidence}
			}
		}
		return nil
	}
}
