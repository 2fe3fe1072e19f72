package builds

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"

	"github.com/tundish-go/tundish/cmd/internal/domain/polls"
	"github.com/tundish-go/tundish/cmd/internal/domain/waiting"
	"github.com/tundish-go/tundish/cmd/internal/session"
)

// OwnPushesPrefix is the prefix of the names of the states that hold an OwnPushes.
const OwnPushesPrefix = "watch/pushes/"

// OwnPushes is what a user's poller has stored about that user's pushes to one default branch.
type OwnPushes struct {
	polls.OwnPushes
	Branch session.Upstream `json:"branch"`
	User   string           `json:"user"`
}

// landing is a landing with its base, and for a merge with the branch that it has come from.
type landing struct {
	polls.Landing
	base session.Upstream
	from WatchedBranch // of a push, it is the base, and has no session
}

// readLandings returns the user's landings in the repositories of some branches, the oldest first. A stored state could
// be forged, so each repository is named as a session's record has it (WATCH-11).
func (b *Builds) readLandings(ctx context.Context, branches []WatchedBranch) (all []landing, err error) {
	if len(branches) == 0 {
		return nil, nil
	}
	for _, branch := range branches {
		for _, merge := range branch.Merge.WithEarlier() {
			base := branch.Upstream
			base.Branch, branch.Merge = merge.Base, merge
			all = append(all, landing{merge, base, branch})
		}
	}

	states, err := b.Inbox.States(ctx, OwnPushesPrefix)
	if err != nil {
		return nil, err
	}

	for _, state := range states {
		var pushes OwnPushes
		if json.Unmarshal(state.Data, &pushes) == nil && pushes.User == ownUser() {
			all = append(all, landingsOf(pushes, branches, b.Now().Unix())...)
		}
	}
	slices.SortStableFunc(all, func(a, b landing) int { return cmp.Compare(a.At, b.At) })
	return all, nil
}

// landingsOf returns the pushes that concern the user now. Those whose failure has woken an agent are that agent's.
func landingsOf(pushes OwnPushes, branches []WatchedBranch, now int64) (all []landing) {
	pushes.Branch.RealServer = pushes.Branch.Server
	i := slices.IndexFunc(branches, func(b WatchedBranch) bool { return isSameRepository(b.Upstream, pushes.Branch) })
	hasWoken := slices.ContainsFunc(branches, func(b WatchedBranch) bool { return b.Same(pushes.Branch) && b.Woke })
	if i < 0 || hasWoken {
		return nil
	}
	var from WatchedBranch
	from.Upstream, from.Verdict.Forge = branches[i].Upstream, branches[i].Verdict.Forge
	from.Branch = pushes.Branch.Branch
	for _, push := range pushes.Watched {
		if from.Merge = push; !push.HasExpired(now) {
			all = append(all, landing{push, from.Upstream, from})
		}
	}
	return all
}

func isSameRepository(a, b session.Upstream) bool {
	a.Branch = b.Branch
	return a.Same(b)
}

// landingsIn returns the landings in the repository of a branch.
func (f buildFacts) landingsIn(u session.Upstream) (found []polls.Landing) {
	for _, l := range f.landings {
		if isSameRepository(l.base, u) {
			found = append(found, l.Landing)
		}
	}
	return found
}

// redBaseFindings returns one finding for each base that a landing may have broken. It is that of the newest such
// landing, so a further failure is notified too (SEE-10.4).
func (f buildFacts) redBaseFindings() (findings []Finding) {
	for i, l := range f.landings {
		isReplaced := slices.ContainsFunc(f.landings[i+1:], func(later landing) bool { return len(later.Failed) > 0 && later.base.Same(l.base) })
		if len(l.Failed) > 0 && !isReplaced {
			wait := waiting.ForMerge(f.waitFacts(l.from, UpstreamsOf(f.branches)))
			findings = append(findings, BranchStatus{WatchedBranch: l.from}.finding(wait))
		}
	}
	return findings
}
