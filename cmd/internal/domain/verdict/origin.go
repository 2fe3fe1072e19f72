package verdict

import (
	"slices"
	"strings"
)

// Trigger is the kind of event that has started a run. A forge translates its own events into these.
type Trigger uint8

// The triggers.
const (
	Unrelated  Trigger = iota // a schedule, a review, a comment, an update of dependencies, or anything unknown
	Push                      // a push of the branch, or a change of its pull request
	Publishing                // a tag, a release or a deployment of the commit
	Request                   // somebody has started the run for the branch
	FollowUp                  // another run has begun or ended; the forge does not say which
)

// How far a run may be from the beginning or the end of the run that has caused it.
const (
	followUpSeconds   = 120
	publishingSeconds = 3600
)

// Origin is what a forge says about how a run of a commit came about. Its times are Unix seconds.
type Origin struct {
	Trigger    Trigger
	Actor      string // the login that has caused the event
	IsByApp    bool   // Actor is not a person
	IsRequired bool   // a merge requires one of the run's jobs
	WasRerun   bool
	Created    int64
	Ended      int64 // 0 while it runs
}

// Authorship says whose commit it is.
type Authorship struct {
	Logins []string // the pusher's login and the user's login
	// IsDefaultHead says that it is the head of the default branch, under which a forge lists all that
	// concerns the repository as a whole.
	IsDefaultHead bool
}

// Counting reports for each run of a commit whether it counts for the verdict: whether the push or its
// author has started it, or a merge requires it. Any other run is no evidence either way, and nobody's
// failure (WATCH-5.7). runs must be in the order of their creation.
func Counting(runs []Origin, commit Authorship) []bool {
	counts := make([]bool, len(runs))
	var counted []Origin
	for i, run := range runs {
		counts[i] = run.IsRequired || run.isPromptedBy(commit, counted)
		if counts[i] {
			counted = append(counted, run)
		}
	}
	return counts
}

// isPromptedBy reports whether the push of a commit or its author has started the run. counted has the
// earlier runs that count.
func (o Origin) isPromptedBy(commit Authorship, counted []Origin) bool {
	isActor := func(login string) bool { return strings.EqualFold(login, o.Actor) }
	isByAuthor := o.Actor != "" && slices.ContainsFunc(commit.Logins, isActor)

	switch o.Trigger {
	case Push:
		return true
	case Publishing: // an app publishes a commit because it was pushed, unless it does so much later
		ranShortlyBefore := func(earlier Origin) bool { return earlier.runsAt(o.Created, publishingSeconds) }
		isSoon := len(counted) == 0 || slices.ContainsFunc(counted, ranShortlyBefore)
		isSoonByApp := o.IsByApp && isSoon
		return isByAuthor || isSoonByApp
	case Request:
		isByAppOnBranch := o.IsByApp && !commit.IsDefaultHead
		return isByAuthor || isByAppOnBranch
	case FollowUp:
		return slices.ContainsFunc(counted, o.follows)
	case Unrelated:
	}
	return false
}

// follows reports whether a follow-up has the actor of an earlier run, and was created when that began
// or ended. After a rerun, the end of the first attempt is not known.
func (o Origin) follows(earlier Origin) bool {
	isNear := func(moment int64) bool { return max(o.Created-moment, moment-o.Created) <= followUpSeconds }
	mayFollowFirstAttempt := earlier.WasRerun && earlier.runsAt(o.Created, 0)
	return o.Actor == earlier.Actor && (isNear(earlier.Created) || isNear(earlier.Ended) || mayFollowFirstAttempt)
}

// runsAt reports whether a moment is within the run, or at most some seconds after its end.
func (o Origin) runsAt(moment, seconds int64) bool {
	return o.Created <= moment && (o.Ended == 0 || moment <= o.Ended+seconds)
}

// IsPostedByOther reports whether a check that a step has posted, such as a report of tests, comes from a run
// that does not count. A forge does not say which run has posted it, so it goes by the time (WATCH-5.14).
func IsPostedByOther(postedAt int64, counting, others []Origin) bool {
	wasRunning := func(run Origin) bool { return run.runsAt(postedAt, 0) }
	return slices.ContainsFunc(others, wasRunning) && !slices.ContainsFunc(counting, wasRunning)
}
