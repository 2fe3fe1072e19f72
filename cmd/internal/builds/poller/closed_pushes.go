package poller

import (
	"context"

	"github.com/tundish-go/tundish/cmd/internal/builds"
	"github.com/tundish-go/tundish/cmd/internal/domain/ci"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/domain"
)

// reviewClosedPushes updates the list of branches that sessions pushed before they closed, with the
// results of this round. A branch is no longer watched once its checks have ended, unless its pull
// request is open (WATCH-14).
// roundErr is the database error that cut the round short, if any. It counts as a failed poll of
// each branch that has no result from this round.
func (p *poller) reviewClosedPushes(ctx context.Context, roundErr error) {
	p.failedRounds++
	if roundErr == nil {
		p.failedRounds = 0
	}
	resultOf := func(push rules.ClosedPush) rules.PollResult { return p.pollResult(ctx, push) }
	// If this fails, the next round repeats it.
	_ = p.sessions.EditClosedPushes(ctx, func(pushes rules.ClosedPushes) rules.ClosedPushes {
		return pushes.AfterPolls(resultOf, p.Now().Unix())
	})
}

// pollResult returns what this round's poll has found out about a closed session's push.
func (p *poller) pollResult(ctx context.Context, push rules.ClosedPush) rules.PollResult {
	branch := p.resolve(ctx, push.Upstream)
	if !p.isConfiguredServer(branch.Server) {
		return rules.PollResult{Irrelevant: true}
	}
	summary, seen := p.summaries[builds.BranchKey(branch)]
	if !seen {
		backoff := p.backoffs[branch]
		return rules.PollResult{Failures: max(backoff.failures, p.failedRounds), RateLimited: domain.CodeOf(backoff.err) == domain.Busy}
	}

	// Checks can start late, and one workflow can start another. So a result counts only once it has
	// stayed the same for as long as tundish ci would wait.
	secondsToSettle := p.quietSeconds()
	if summary.Verdict.MayGainChecks() {
		secondsToSettle *= ci.PeriodsAwaitingChecks
	}
	merge := summary.Merge
	mergeMayRun := merge.IsWatched() && len(merge.Failed)+len(merge.Waiting) == 0
	finished := summary.Verdict.IsFinished() && !mergeMayRun
	settled := finished && p.Now().Unix()-max(summary.Since, push.PushedAt) >= secondsToSettle
	return rules.PollResult{
		Irrelevant: settled && summary.IsOver() && !merge.IsWatched(),
		MergedAt:   merge.At,
		Seen:       true,
		Finished:   finished,
		Settled:    settled,
		Red:        summary.IsRed(),
		OpenPull:   summary.HasLivePull(push.PushedAt, p.Now().Unix()),
	}
}
