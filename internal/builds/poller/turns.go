package poller

import (
	"context"
	"slices"

	"github.com/tundish-go/tundish/domain/forge"
	"github.com/tundish-go/tundish/internal/builds"
	"github.com/tundish-go/tundish/internal/domain/polls"
	rules "github.com/tundish-go/tundish/internal/domain/session"
	"github.com/tundish-go/tundish/internal/domain/waiting"
	"github.com/tundish-go/tundish/internal/session"
)

// summarize returns the summary of a poll, which follows last. If the branch now waits for an update from its
// base, it adds that mail to change.
func (p *poller) summarize(ctx context.Context, source builds.Forge, u session.Upstream, last polls.Summary, look forge.Look, change *forge.Change) polls.Summary {
	summary := last.AfterPoll(look, change.Verdict, p.hasKnownPush(u))
	update := waiting.UpdateAfter(last, summary, look)
	summary.Told.Update = update.Record
	change.Mail, change.Withdraw = append(change.Mail, update.Mail...), append(change.Withdraw, update.Withdraw...)

	if merge := last.MergeAfter(look, change.Mail); merge.IsWatched() {
		summary.Merge = merge.AfterPoll(p.baseOfMerge(ctx, source, u, look, merge.Pull), look.Time)
	}
	if summary.Merge.IsWatched() && summary.Merge.At != last.Merge.At {
		p.keepWatching(ctx, u)
	}
	return summary.AfterMail(change.Mail)
}

// baseOfMerge returns the branch that a pull request was merged into. It comes from the poll, and not from the stored
// state, so that a forged one cannot make the poller read another repository (WATCH-3).
func (p *poller) baseOfMerge(ctx context.Context, source builds.Forge, u session.Upstream, look forge.Look, number int) polls.Base {
	read := func(commit string) (forge.Look, bool) {
		i := slices.IndexFunc(look.Pulls, func(pull forge.Pull) bool { return pull.Merged && pull.Number == number })
		if i < 0 {
			return forge.Look{}, false
		}
		base := baseOf(u, look.Pulls[i])
		found, isKnown := p.bases.heads[base]
		if commit != "" || !isKnown {
			found = readCommit(ctx, source, forge.Look{Repo: base.Repo, Branch: base.Branch, Time: look.Time, User: look.User}, commit)
		}
		if commit == "" {
			p.bases.heads[base] = found
		}
		if found == nil {
			return forge.Look{}, false
		}
		return *found, true
	}
	return polls.Base{Read: read, QuietSeconds: p.quietSeconds(), StartSeconds: look.Details.StartSeconds}
}

// readCommit returns the checks of a commit of a branch, or of its head if commit is empty. It returns nil if
// they cannot be read, and the next round tries again.
func readCommit(ctx context.Context, source builds.Forge, branch forge.Look, commit string) *forge.Look {
	var err error
	if commit == "" {
		commit, err = source.Head(ctx, branch.Repo, branch.Branch)
	}
	if err == nil && commit != "" {
		branch, err = source.LookAt(ctx, branch, commit)
	}
	if err != nil {
		return nil
	}
	return &branch
}

// keepWatching keeps a merged branch among the polled ones. It must run before the mail about the merge is
// published, because that makes the branch's session forget it.
func (p *poller) keepWatching(ctx context.Context, u session.Upstream) {
	sessions := rules.KnownSessions{Open: p.sessions.Living()}
	owner := sessions.Recipient(u)
	if owner == nil { // the push of a closed session is kept anyway
		return
	}
	err := p.sessions.EditClosedPushes(ctx, func(pushes rules.ClosedPushes) rules.ClosedPushes { return pushes.WithMerge(owner, u, p.Now().Unix()) })
	if err != nil {
		p.Note("the merge of %s is watched only while that branch is checked out: %v", u.Branch, err)
	}
}

// isFailedMerge reports whether a check has failed on a head that is watched as the merge of another branch.
func (p *poller) isFailedMerge(ctx context.Context, look forge.Look) bool {
	isRed := slices.ContainsFunc(look.Checks, func(check forge.Check) bool { return check.Result == forge.Red })
	if isUsualBase := look.Default || polls.IsLongLived(look); !isRed || !isUsualBase {
		return false
	}
	branches, _ := p.Builds.Branches(ctx) // after an error, it counts as a push
	return slices.ContainsFunc(branches, func(branch builds.WatchedBranch) bool { return branch.Merge.Commit == look.Head })
}
