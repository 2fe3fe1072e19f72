// Package verdict decides whether a commit has passed its checks, and gives the reasons (WATCH-13).
// [Of], in verdict.go, is the only place that makes this decision. Mail, tundish ci and the web
// page all show its result, in the words of text.go. origin.go says which runs count, and standing.go
// which of several results of one job.
package verdict

import (
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain/forges"
)

// Outcome is the current status of one check.
type Outcome uint8

// The outcomes.
const (
	Running Outcome = iota // running or queued
	AwaitsApproval
	WasCancelled
	WasSkipped
	Succeeded
	HasFailed
	WasTolerated // it has failed, but the project allows that
	AwaitsStack  // it ends only once the pull request below is merged
)

// Check is a workflow run, a job of such a run, or a check that an app has reported.
type Check struct {
	Group   string // shared by a run and its jobs
	IsJob   bool
	Name    string
	Outcome Outcome
	Says    string // what its service says about it while it is unfinished
	IsVoid  bool   // it was cancelled before it was known whether it would run
	OnBase  bool   // the base branch has the same failure
}

// Facts are all that is known about a commit.
type Facts struct {
	Forge  forges.Kind
	Checks []Check
	Base   string // the branch that Check.OnBase refers to
	// These are as in [Verdict].
	BaseCommit     string
	BaseRelapse    string
	BaseIsRepaired bool

	// Absent names the checks that the commit before had, but this commit does not have.
	Absent []string
	// FailedBefore names the checks that were red when they last ran, on an earlier commit.
	FailedBefore []string
	// AwaitsAbsent says that one of those two kinds of check may start late, and AbsentMayStart that
	// it is not too late for that yet.
	AwaitsAbsent, AbsentMayStart bool
	// Unreported names the checks that are required for a merge, but have not reported a status.
	Unreported []string

	Hidden       bool // the token is not allowed to read the checks of apps
	Unread       bool // a request has failed that could have shown a further check or a conflict
	Conflict     bool // an open pull request has a merge conflict
	MergeUnknown bool // the forge has not yet tested whether there is a conflict
	NoPull       bool // there is no pull request, so the checks that need one have not started
}

// State is a verdict in one word.
type State string

// The states.
const (
	None       State = ""           // no check has run
	Pending    State = "pending"    // nothing has failed so far, and checks are running or expected
	Failed     State = "failed"     // a check has failed; others may still be running
	Incomplete State = "incomplete" // nothing has failed or is pending, but something prevents a pass
	Passed     State = "passed"
)

// Verdict is the state of a commit, with the reasons for it. It is stored as JSON. Each list holds
// names of checks, unescaped and without duplicates.
type Verdict struct {
	State State `json:"state,omitempty"`

	Failed       []string `json:"failed,omitempty"`         // the branch's own failures
	FailedOnBase []string `json:"failed_on_base,omitempty"` // failures that the branch Base has too
	Base         string   `json:"base,omitempty"`
	Running      []string `json:"running,omitempty"`
	Waiting      []string `json:"waiting,omitempty"` // for a person's approval
	Cancelled    []string `json:"cancelled,omitempty"`
	Skipped      []string `json:"skipped,omitempty"`
	Succeeded    []string `json:"succeeded,omitempty"`
	Tolerated    []string `json:"tolerated,omitempty"`    // failures that the project allows
	AwaitsStack  []string `json:"awaits_stack,omitempty"` // they end only once the pull request below is merged
	// FailedBefore has the checks that were red when they last ran, and do not run on this commit.
	FailedBefore []string `json:"failed_before,omitempty"`
	// Says has the services' own words about checks in Running and Waiting, by name.
	Says map[string]string `json:"says,omitempty"`

	// These are set with Base: its commit whose failure the branch has, and whether one of FailedOnBase has
	// passed there since.
	BaseCommit     string `json:"base_commit,omitempty"`
	BaseIsRepaired bool   `json:"base_repaired,omitempty"`
	// BaseRelapse is the commit at which the base has failed again, after a repair that no poll has seen.
	BaseRelapse string `json:"base_relapse,omitempty"`

	// These fields are copied from [Facts].
	Forge        forges.Kind `json:"forge,omitempty"`
	AwaitsAbsent bool        `json:"awaits_absent,omitempty"`
	NoPull       bool        `json:"no_pull,omitempty"`
	Absent       []string    `json:"absent,omitempty"`
	Unreported   []string    `json:"unreported,omitempty"`
	Hidden       bool        `json:"hidden,omitempty"`
	Unread       bool        `json:"unread,omitempty"`
	Conflict     bool        `json:"conflict,omitempty"`
	MergeUnknown bool        `json:"merge_unknown,omitempty"`
}

// Of returns the verdict for a commit. The state is Passed only if at least one check has
// succeeded, and there is no merge conflict, and no check is red, unfinished, hidden, unread, or required
// but missing.
func Of(facts Facts) Verdict {
	v := Verdict{
		Forge: facts.Forge, Absent: facts.Absent, AwaitsAbsent: facts.AwaitsAbsent, Unreported: facts.Unreported,
		Hidden: facts.Hidden, Unread: facts.Unread, Conflict: facts.Conflict, MergeUnknown: facts.MergeUnknown,
	}
	for _, check := range facts.Checks {
		list := listFor(&v, check)
		if isRedundant(check, facts.Checks) || hasBetterTwin(check, facts.Checks) || slices.Contains(*list, check.Name) {
			continue
		}
		*list = append(*list, check.Name)
		if check.Says != "" {
			if v.Says == nil {
				v.Says = map[string]string{}
			}
			v.Says[check.Name] = check.Says
		}
	}

	// A job can run twice, for the push and for the pull request. It is listed only under its more
	// significant result.
	v.FailedOnBase = without(v.FailedOnBase, v.Failed)
	v.Succeeded = without(v.Succeeded, v.AllFailed())
	v.Skipped = without(v.Skipped, slices.Concat(v.Succeeded, v.AllFailed()))
	v.FailedBefore = without(facts.FailedBefore, slices.Concat(v.Succeeded, v.AllFailed(), v.Tolerated, v.Running, v.Waiting))
	if len(v.FailedOnBase) > 0 {
		v.Base, v.BaseCommit, v.BaseIsRepaired = facts.Base, facts.BaseCommit, facts.BaseIsRepaired
		v.BaseRelapse = facts.BaseRelapse
	}

	v.State = v.state(facts.AwaitsAbsent && facts.AbsentMayStart)
	v.NoPull = facts.NoPull && v.State == Passed // no other verdict could be taken for all that there is
	return v
}

// hasBetterTwin reports whether a cancelled check can be left out, because one of the same name speaks
// for it. A workflow that runs for the push and for the pull request often cancels one of the two.
func hasBetterTwin(check Check, all []Check) bool {
	return check.Outcome == WasCancelled && slices.ContainsFunc(all, func(twin Check) bool {
		switch {
		case twin.Group == check.Group || twin.Outcome == WasCancelled:
			return false
		case check.IsVoid && !twin.IsJob && twin.Outcome != WasSkipped: // its name may have been provisional
			return strings.HasPrefix(check.Name, twin.Name+" / ")
		}
		return twin.Name == check.Name && twin.Outcome != WasSkipped
	})
}

// listFor returns the list of v in which a check belongs.
func listFor(v *Verdict, check Check) *[]string {
	switch {
	case check.Outcome == HasFailed && check.OnBase:
		return &v.FailedOnBase
	case check.Outcome == HasFailed:
		return &v.Failed
	case check.Outcome == Succeeded:
		return &v.Succeeded
	case check.Outcome == WasSkipped:
		return &v.Skipped
	case check.Outcome == WasTolerated:
		return &v.Tolerated
	case check.Outcome == AwaitsStack:
		return &v.AwaitsStack
	case check.Outcome == AwaitsApproval:
		return &v.Waiting
	case check.Outcome == WasCancelled:
		return &v.Cancelled
	}
	return &v.Running
}

// isRedundant reports whether a check can be left out of the lists, because the rest of its group
// conveys the same result. A run is listed only if it has no jobs, awaits approval, or has a bad or
// unfinished outcome that none of its jobs has.
func isRedundant(check Check, all []Check) bool {
	return slices.ContainsFunc(all, func(other Check) bool {
		switch {
		case other.Group != check.Group || other.IsJob == check.IsJob:
			return false
		case check.IsJob: // GitHub shows a job as cancelled while its run awaits approval
			return check.Outcome == WasCancelled && other.Outcome == AwaitsApproval
		case check.Outcome == Succeeded, check.Outcome == WasSkipped:
			return true
		}
		return check.Outcome != AwaitsApproval && other.Outcome == check.Outcome
	})
}

// state sums up the lists of v. expectsMore says that absent checks may still start.
func (v Verdict) state(expectsMore bool) State {
	isBlocked := len(v.Waiting)+len(v.Cancelled)+len(v.Unreported) > 0
	switch {
	case len(v.AllFailed()) > 0:
		return Failed
	case len(v.Running) > 0, expectsMore && !v.checksCannotStart() && !isBlocked:
		return Pending
	case isBlocked, v.Hidden, v.Unread:
		return Incomplete
	case len(v.Succeeded) == 0:
		return None
	case v.Conflict:
		return Incomplete
	}
	return Passed
}

// checksCannotStart reports whether a conflict keeps the checks of the pull request from starting.
func (v Verdict) checksCannotStart() bool { return v.Conflict && v.Forge.Forge().ConflictStopsChecks }

// AllFailed returns the names of all red checks, the branch's own first.
func (v Verdict) AllFailed() []string { return slices.Concat(v.Failed, v.FailedOnBase) }

// IsFinished reports whether all checks that the push started have ended, and no others are about
// to start.
func (v Verdict) IsFinished() bool { return v.State != Pending && len(v.Running) == 0 && !v.Unread }

// LooksClean reports whether the checks that the push started have passed, as far as they can be
// seen. That includes a verdict that is Incomplete only because the token cannot read some checks.
// The branch's author can do nothing to improve such a verdict.
func (v Verdict) LooksClean() bool {
	if v.State != Incomplete {
		return v.State == Passed
	}
	hasObstacle := v.Unread || v.Conflict || len(v.Waiting)+len(v.Cancelled)+len(v.Unreported) > 0
	return len(v.Succeeded) > 0 && !hasObstacle
}

// HasResult reports whether any check has passed, failed or been cancelled, or awaits approval.
func (v Verdict) HasResult() bool {
	return len(v.AllFailed())+len(v.Waiting)+len(v.Cancelled)+len(v.Succeeded) > 0
}

// MayGainChecks reports whether there is a reason to expect a check that has not shown up yet.
func (v Verdict) MayGainChecks() bool {
	missingMayStart := !v.checksCannotStart() && (v.AwaitsAbsent || len(v.Unreported) > 0)
	return !v.HasResult() || v.MergeUnknown || missingMayStart
}

// without returns the names that are not in others.
func without(names, others []string) []string {
	var kept []string
	for _, name := range names {
		if !slices.Contains(others, name) {
			kept = append(kept, name)
		}
	}
	return kept
}
