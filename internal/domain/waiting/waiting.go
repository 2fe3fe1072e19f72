// Package waiting decides what a watched branch waits for (SEE-4). [For] is the only place that makes
// this decision. status, the web page, MCP, the notifier and tundish ci show its result, in the words
// of words.go. All times are Unix seconds.
package waiting

import (
	"cmp"
	"slices"
	"time"

	"github.com/tundish-go/tundish/internal/domain/polls"
	"github.com/tundish-go/tundish/internal/domain/verdict"
)

const (
	// Patience is how long an agent may rest while it is its turn, before the turn passes to the user.
	Patience = 10 * time.Minute
	// shortPatience replaces Patience for an agent that mail cannot wake. It is not zero, because each
	// wake-up begins with a moment in which the agent has no waiter.
	shortPatience = 30 * time.Second
	// startSeconds is how long a check or an automatic merge may take to start.
	startSeconds = 5 * 60
)

// Party is who or what a branch waits for. The values appear in JSON output.
type Party string

// The values of Party.
const (
	Nothing    Party = "nothing"
	Agent      Party = "agent"
	Checks     Party = "checks"
	Reviewer   Party = "reviewer"
	MergeQueue Party = "merge queue"
	User       Party = "user"
	Author     Party = "author" // of a draft, or of work that is neither the user's nor the agent's
	Unknown    Party = "unknown"
)

// Reason says why a branch waits. The values appear in JSON output.
type Reason string

// The values of Reason, which is empty if the branch waits for nothing.
const (
	// These make it the agent's turn.
	Failed           Reason = "failed"
	Conflict         Reason = "conflict"
	ChangesRequested Reason = "changes requested"
	Dequeued         Reason = "dequeued"
	Stalled          Reason = "stalled" // a check was cancelled, or a required one does not start
	Behind           Reason = "behind"

	// These make it the user's turn.
	Ready         Reason = "ready"
	NeedsApproval Reason = "needs approval" // of a run or a deployment
	Muted         Reason = "muted"          // a check has failed so often that it wakes nobody

	Running   Reason = "running"
	BaseFails Reason = "base fails"
	Draft     Reason = "draft"

	ReviewRequested Reason = "review requested"
	Blocked         Reason = "blocked" // by a rule of the repository, usually for a review
	NoReviewer      Reason = "no reviewer"
	MayNotMerge     Reason = "may not merge"

	Queued    Reason = "queued"
	AutoMerge Reason = "auto-merge"

	ChecksUnseen  Reason = "checks unseen"
	ReviewsUnseen Reason = "reviews unseen"
	MergeUntested Reason = "merge untested"
)

// Facts is everything that the wait of a branch depends on.
type Facts struct {
	polls.Summary
	Now     time.Time // in the user's time zone
	KnownAt int64     // when the summary was last known to be true
	// IsWatched says that polls will go on, so that a result which is missing now will be seen.
	IsWatched bool
	IsMuted   bool // a check has failed so often that its failures wake nobody

	Session Session

	// These come from the program and the session's record, and not from a stored state (WATCH-11).
	Branch       string
	Place        string // the branch with its repository
	Link         string // the page of the pull request, or else of the commit
	MergeCommand string // empty if there is none
}

// Session describes the session that is responsible for a branch.
type Session struct {
	Name     string
	Pushed   string // the commit of its last push of the branch; empty if that is not known
	PushedAt int64  // 0 if it has not pushed the branch

	IsClosed, IsBusy, CannotWake bool
	ActiveAt                     int64 // when it last worked

	Terminal string // where the user finds it while it is open
	// These describe a closed session. Folder is empty if that is gone.
	Host, Folder, ResumeCommand string
}

// Wait says what a branch waits for. Its texts are not escaped.
type Wait struct {
	For    Party
	Reason Reason
	Since  int64 // 0 if unknown

	// IsListed says that the user should know of the wait, and Notifies that the user is also notified,
	// once for each commit and reason.
	IsListed, Notifies bool

	Label   string // the state of the pull request in two or three words; empty if there is none
	Why     string // the reason as a clause
	Text    string // a sentence that names the branch and the reason
	Advice  string // what the user can do next; may be empty
	Command string // a shell command or a link that completes Advice; may be empty
	Link    string // as in Facts
}

// For returns what a branch waits for.
func For(f Facts) Wait {
	w := f.cause()
	isLeftAlone := f.isLeftAlone(w.Since)
	isForeign := f.isForeign(w.Reason)
	switch {
	case f.Session.IsClosed && f.Session.Folder == "" && !f.HasOpenPull(): // the user has cleared the work away
		w = Wait{For: Nothing}
	case isForeign && (w.For == Agent || w.For == User):
		w.For, w.IsListed = Author, w.Reason == NeedsApproval || w.Reason == Failed && isLeftAlone
	case w.Reason == Muted: // the alert about that check is the notification
	case w.For == User, w.For == Agent && isLeftAlone:
		w.For, w.IsListed, w.Notifies = User, true, true
	case w.Reason == BaseFails:
		w.IsListed = isLeftAlone
	case w.Reason == Blocked:
		w.IsListed = w.For == Unknown && !isForeign
	case w.Reason == ChecksUnseen:
		w.IsListed = f.Session.IsClosed && !f.IsWatched
	}
	return f.describe(w)
}

// cause returns the party, the reason and the time of the wait, whatever the agent is doing.
func (f Facts) cause() Wait {
	own, open := f.Session, f.Open
	isUnfinished := !f.IsFinalFor(own.Pushed, own.PushedAt)
	switch work, hasWork := f.workForAgent(); {
	case !f.Polled || f.Predates(own.Pushed, own.PushedAt):
		return Wait{For: Unknown, Reason: ChecksUnseen, Since: own.PushedAt}
	case f.IsOver():
		return Wait{For: Nothing}
	case open.Queued:
		return Wait{For: MergeQueue, Reason: Queued, Since: open.Since}
	case hasWork:
		return work
	case f.Verdict.Unread:
		return Wait{For: Unknown, Reason: ChecksUnseen, Since: f.Since}
	case len(f.Verdict.Waiting) > 0:
		return Wait{For: User, Reason: NeedsApproval, Since: f.Since}
	case f.IsRed() && !f.FailsOnlyAsBase():
		return Wait{For: User, Reason: Muted, Since: f.Since}
	case f.IsRed():
		return Wait{For: Checks, Reason: BaseFails, Since: f.Since}
	case isUnfinished && own.IsClosed && !f.IsWatched && !(f.HasOpenPull() && f.hasSettled()):
		return Wait{For: Unknown, Reason: ChecksUnseen, Since: f.Since}
	case f.isRunning():
		return Wait{For: Checks, Reason: Running, Since: f.Since}
	case !f.HasOpenPull():
		return Wait{For: Nothing}
	}
	return f.causeAfterChecks()
}

// workForAgent returns the newest of the reasons that make it the agent's turn. It is the newest, so that
// an older one never hides news from the user.
func (f Facts) workForAgent() (_ Wait, exists bool) {
	var all []Wait
	add := func(holds bool, reason Reason, since int64) {
		if holds {
			all = append(all, Wait{For: Agent, Reason: reason, Since: since})
		}
	}
	wakesNobody := f.IsMuted && !f.Woke
	add(f.IsRed() && !f.FailsOnlyAsBase() && !wakesNobody, Failed, f.Since)
	add(f.PullState == "conflict" || f.Open.ConflictSince != 0, Conflict, cmp.Or(f.Open.ConflictSince, f.Since))
	add(f.Open.RemovedAt != 0, Dequeued, f.Open.RemovedAt)
	for _, review := range f.unansweredReviews() {
		add(true, ChangesRequested, cmp.Or(review.At, f.Open.Since))
	}
	if len(all) == 0 {
		return Wait{}, false
	}
	return slices.MaxFunc(all, func(a, b Wait) int { return cmp.Compare(a.Since, b.Since) }), true
}

// causeAfterChecks continues cause for an open pull request on which no check is red or running.
func (f Facts) causeAfterChecks() Wait {
	open, isApproved := f.Open, len(f.approvers()) > 0
	hasNoChecks := f.Checks == string(verdict.None)
	isGreen := f.Verdict.LooksClean() || f.Checks == string(verdict.Passed) || hasNoChecks && (f.GetsNoChecks || f.hasSettled())
	since := max(f.Since, open.Since)
	hasStood := f.KnownAt-since >= startSeconds
	wait := func(party Party, reason Reason) Wait { return Wait{For: party, Reason: reason, Since: since} }
	switch {
	case open.Draft:
		return wait(Author, Draft)
	case !isGreen && !f.hasSettled(): // a check may yet start, or start again
		return wait(Checks, Running)
	case !isGreen:
		return Wait{For: Agent, Reason: Stalled, Since: f.Since}
	case open.Since == 0, open.Unread:
		return wait(Unknown, ReviewsUnseen)
	case len(f.objectors()) > 0, len(open.Requested) > 0 && (!isApproved || open.Obstacle == verdict.Rules):
		return wait(Reviewer, ReviewRequested)
	case open.Untested:
		return wait(Unknown, MergeUntested)
	case open.Obstacle == verdict.Rules && isApproved && hasStood: // by an open thread, or a second approval that nobody was asked for
		return wait(User, Blocked)
	case open.Obstacle == verdict.Rules && isApproved: // the server may still be catching up, or about to merge
		return wait(Unknown, Blocked)
	case open.Obstacle == verdict.Rules:
		return wait(Reviewer, Blocked)
	case open.Obstacle == verdict.Behind && (isApproved || open.AutoMerge): // auto-merge does not update a branch
		return wait(Agent, Behind)
	case open.AutoMerge && open.Obstacle == "":
		return wait(MergeQueue, AutoMerge)
	case !isApproved:
		return wait(Reviewer, NoReviewer)
	case open.MayMerge == verdict.Forbidden:
		return wait(Reviewer, MayNotMerge)
	}
	return wait(User, Ready)
}

func (f Facts) isRunning() bool {
	return f.Checks == string(verdict.Pending) || len(f.Verdict.Running) > 0
}

// hasSettled reports whether polls have seen the same result for as long as a check may take to start.
func (f Facts) hasSettled() bool { return !f.isRunning() && f.KnownAt-f.Since >= startSeconds }

// isLeftAlone reports whether the agent will not deal with something that has waited since a time.
func (f Facts) isLeftAlone(since int64) bool {
	own, patience := f.Session, Patience
	if own.CannotWake {
		patience = shortPatience
	}
	hasRested := f.Now.Sub(time.Unix(max(since, own.ActiveAt), 0)) >= patience
	return own.IsClosed || !own.IsBusy && hasRested
}

// isForeign reports whether a wait is about somebody else's work. That is a colleague's pull request
// which the session has only checked out, or a colleague's commit on a branch without a pull request.
func (f Facts) isForeign(reason Reason) bool {
	own := f.Session
	switch {
	case reason == Failed && f.Woke:
		return false
	case f.HasOpenPull():
		return f.Open.IsForeign && own.PushedAt == 0
	}
	mayBeOwnCommit := own.Pushed == f.Head || own.Pushed == "" && own.PushedAt != 0 // an earlier release has recorded no commit
	return !mayBeOwnCommit
}

// unansweredReviews returns the requests for changes that neither a push nor a new request for a review
// has followed.
func (f Facts) unansweredReviews() []verdict.Review {
	return slices.DeleteFunc(slices.Clone(f.Open.Reviews), func(r verdict.Review) bool {
		isOvertaken := r.Commit != f.Head
		if r.Commit == "" {
			isOvertaken = r.At != 0 && r.At < f.HeadSince
		}
		return r.Approves || isOvertaken || slices.Contains(f.Open.Requested, r.By)
	})
}

func (f Facts) approvers() []string { return namesOf(f.Open.Reviews, true) }

// objectors returns the people whose last review requests changes.
func (f Facts) objectors() []string { return namesOf(f.Open.Reviews, false) }

func namesOf(reviews []verdict.Review, approves bool) (names []string) {
	for _, review := range reviews {
		if review.Approves == approves {
			names = append(names, review.By)
		}
	}
	return names
}
