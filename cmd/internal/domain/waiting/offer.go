package waiting

import (
	"cmp"

	"github.com/tundish-go/tundish/cmd/internal/domain/polls"
)

// wakeSeconds is how long mail may take to begin a turn.
const wakeSeconds = 20

// offer is the only place that decides whether the user is told to merge (SEE-9.1). If the result lacks
// OffersMerge, its reason says which evidence is missing. [Facts.cause] has covered what the server shows: its
// rules, the required checks, the reviews and the queue.
func (f Facts) offer() Wait {
	w := f.cause()
	needsNoReview := w.Reason == NoReviewer && f.Open.Obstacle == ""
	isAllowed := w.Reason == Ready || w.Reason == Approved || needsNoReview
	if !isAllowed || f.isForeign(w.Reason) || f.isAttended(w) {
		return w
	}

	checksMayStart := f.KnownAt-w.Since < polls.StartSeconds && !f.isLastChance()
	hasHiddenObstacle := f.Open.IsUnstable && !f.IsRed()
	isInDoubt := hasHiddenObstacle || f.Open.HasOldChecks
	switch {
	case f.worker() != "":
		w.For, w.Reason = Agent, Working
	case f.Local.Unpushed != "":
		w.For, w.Reason = User, Unpushed
		w.Commit = f.Local.Unpushed
	case isInDoubt && checksMayStart:
		w.For, w.Reason = Checks, Running
	case hasHiddenObstacle:
		w.For, w.Reason = User, HiddenCheck
	case f.Open.HasOldChecks:
		w.For, w.Reason = User, BaseChanged
		w.OffersMerge = true
	default:
		w.OffersMerge = true
	}
	return w
}

// worker returns the name of an agent that works on the branch or is about to, or "" (SEE-9.2).
func (f Facts) worker() string {
	own := f.Session
	if own.IsClosed || own.isAsking {
		return f.Local.Coworker
	}

	// With only an approval to read, the offer stands, and its notification waits for the agent's rest.
	readsOnlyApproval := own.IsOnBranch && own.AwaitsOnlyApproval
	mayWake := own.MayGoOn || own.AwaitsReminder
	isAboutToWake := mayWake && !readsOnlyApproval && !f.hasRested(f.StillSince())
	worksOnBranch := own.IsOnBranch && (own.IsBusy || isAboutToWake)
	wakesForNews := own.AwaitsNews && isAboutToWake

	isReviewFresh := len(f.Told.Reviewers) > 0 && f.Now.Unix()-f.Open.Since < wakeSeconds
	hasNotFinishedSince := own.IsBusy || own.ActiveAt < f.Open.Since
	hasYetToAnswer := isReviewFresh && !own.CannotWake && hasNotFinishedSince

	if worksOnBranch || wakesForNews || hasYetToAnswer {
		return own.Name
	}
	return f.Local.Coworker
}

// offerWords returns the Label and the Why for a reason that only [Facts.offer] gives.
func (f Facts) offerWords(reason Reason) (label, why string) {
	switch reason {
	case Working:
		return f.plainLabel(), f.approvedBut() + f.worker() + " still works on it"
	case Unpushed:
		return "unpushed", f.approvedBut() + "the commit " + shortCommit(f.Local.Unpushed) + " is not pushed"
	case HiddenCheck:
		return f.plainLabel(), f.approvedBut() + "a check that the token cannot read has not passed"
	}
	return "base changed", cmp.Or(f.approvedBut(), "no review is requested, and ") + f.oldChecksWords() + f.permissionWords()
}

func (f Facts) oldChecksWords() string {
	if f.Attempts.OnOldBase > 0 {
		return "no check is known to have run since its base became " + f.baseName()
	}
	return "no check has run since its base became " + f.baseName()
}
