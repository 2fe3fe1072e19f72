package gitea

import (
	"cmp"
	"context"
	"strings"
	"sync"

	"github.com/tundish-go/tundish/domain/forge"
	"github.com/tundish-go/tundish/internal/domain/verdict"
)

// offerBase sets OnBase and PassesOnBase in the poll's details. The base is the target of an open pull request, or
// else the default branch. Its head is read once, when one of the two is called (WATCH-9.2).
func (poll *branchPoll) offerBase(ctx context.Context) {
	repo, name := poll.repo.Name, poll.repo.Default
	if len(poll.targets) > 0 {
		repo, name = poll.targets[0].repo, poll.targets[0].name
	} else if poll.look.Default {
		return
	}

	read := sync.OnceValue(func() forge.Look {
		base, err := poll.newPoll(ctx, repo, name, "")
		if err == nil {
			err = base.findHead(ctx)
		}
		base.logs.AreOld = true
		base.findChecks(ctx) // without the checks, nothing is claimed
		poll.Mention(cmp.Or(err, base.look.Details.FirstGap()))
		return base.look
	})
	poll.look.Details.PassesOnBase = func(id verdict.CheckID) bool { return counterpartIn(read(), id).Result == forge.Green }
	poll.look.Details.OnBase = func(id verdict.CheckID) *verdict.BaseFailure {
		if check := counterpartIn(read(), id); check.Result == forge.Red {
			return &verdict.BaseFailure{Branch: name, Commit: read().Head, Cause: check.Details.Evidence}
		}
		return nil
	}
}

// counterpartIn returns the same check on the base, or the zero value. If it has run for several events, a red
// one goes before a green one, and that before the others.
func counterpartIn(base forge.Look, id verdict.CheckID) (found forge.Check) {
	_, context, _ := strings.Cut(id.Group, " ")
	wanted, _ := splitContext(context)
	for _, check := range base.Checks {
		if name, _ := splitContext(check.Name); name == wanted && check.Result > found.Result {
			found = check
		}
	}
	return found
}

// isDefault reports whether a branch of the repository, or of its parent, is not known to differ from the default branch.
func (poll *branchPoll) isDefault(repo, name string) bool {
	known := poll.repo.Default
	if repo != poll.repo.Name {
		known = poll.repo.Parent.Default
	}
	return known == name || known == ""
}
