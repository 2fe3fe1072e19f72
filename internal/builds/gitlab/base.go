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

// offerBase sets OnBase and PassesOnBase in the details of a poll. If the base's head has no result for a check yet, as
// is common on a busy branch, OnBase uses that of its parent (WATCH-9.2).
func (c *Client) offerBase(ctx context.Context, poll *branchPoll) {
	projectID, name := poll.base()
	if name == "" {
		return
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

	poll.look.Details.PassesOnBase = func(id verdict.CheckID) bool {
		return len(looks()) > 0 && counterpartIn(looks()[0](), id).Result == forge.Green
	}
	poll.look.Details.OnBase = func(id verdict.CheckID) *verdict.BaseFailure {
		for _, fetch := range looks() {
			look := fetch()
			switch check := counterpartIn(look, id); {
			case look.Head == "", check.Result == forge.Green:
				return nil
			case check.Result == forge.Red:
				return &verdict.BaseFailure{Branch: name, Commit: look.Head, TimedOut: check.TimedOut, Cause: check.Details.Evidence}
			}
		}
		return nil
	}
}

// counterpartIn returns the same check on a commit of the base, or the zero value.
func counterpartIn(base forge.Look, id verdict.CheckID) forge.Check {
	if id.Group == requestGroup {
		id.Group = branchGroup
	}
	if at := slices.IndexFunc(base.Checks, func(check forge.Check) bool { return idOf(check) == id }); at >= 0 {
		return base.Checks[at]
	}
	return forge.Check{}
}
