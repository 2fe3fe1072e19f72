// Package verdict judges the checks of a commit. [Of] is the only place that decides whether a
// commit has passed. Mail, tundish ci and the page render its result (WATCH-13).
package verdict

import "slices"

// Outcome is where one check stands.
type Outcome uint8

// The outcomes.
const (
	Running Outcome = iota // or is queued
	AwaitsApproval
	WasCancelled
	WasSkipped
	Succeeded
	HasFailed
)

// Check is a run of a workflow, one of its jobs, or the check of an app.
type Check struct {
	Group      string // shared by a run and its jobs
	IsJob      bool
	Name       string
	Outcome    Outcome
	Unprompted bool // started by something other than a push, such as a schedule
	OnBase     bool // it has failed as it does on the base branch
}

// Facts are all that is known about a commit.
type Facts struct {
	Checks []Check
	Base   string // the branch that Check.OnBase refers to

	// Absent names the checks that earlier commits had, and this one has not. AbsentMayStart says
	// that it is too early to give up on them.
	Absent         []string
	AbsentMayStart bool
	// Unreported names the checks that a merge requires, and that have not reported.
	Unreported []string

	Hidden       bool // the token may not read the checks of apps
	Conflict     bool // an open pull request cannot be merged, so its workflows do not start
	MergeUnknown bool // the forge has not found out yet whether it can
}

// State is a verdict in one word.
type State string

// The states.
const (
	None       State = ""           // no check has run
	Pending    State = "pending"    // nothing has failed so far
	Failed     State = "failed"     // others may still run
	Incomplete State = "incomplete" // nothing has failed or runs for the push, but a pass lacks evidence
	Passed     State = "passed"
)

// Verdict is the state of a commit with its reasons. It is stored as JSON. The lists have the
// names of checks, each once and unescaped.
type Verdict struct {
	State State `json:"state,omitempty"`

	Failed       []string `json:"failed,omitempty"`         // the branch's own failures
	FailedOnBase []string `json:"failed_on_base,omitempty"` // those that it shares with Base
	Base         string   `json:"base,omitempty"`
	Running      []string `json:"running,omitempty"`
	Background   []string `json:"background,omitempty"` // they run too, but the push has not started them
	Waiting      []string `json:"waiting,omitempty"`    // for a person's approval
	Cancelled    []string `json:"cancelled,omitempty"`
	Skipped      []string `json:"skipped,omitempty"`
	Succeeded    []string `json:"succeeded,omitempty"`

	// Facts describes these.
	Absent       []string `json:"absent,omitempty"`
	Unreported   []string `json:"unreported,omitempty"`
	Hidden       bool     `json:"hidden,omitempty"`
	Conflict     bool     `json:"conflict,omitempty"`
	MergeUnknown bool     `json:"merge_unknown,omitempty"`
}

// Of returns the verdict of a commit. It is Passed only if a check has succeeded, and none is red,
// unfinished, hidden or required and missing, and there is no conflict.
func Of(facts Facts) Verdict {
	v := Verdict{
		Absent: facts.Absent, Unreported: facts.Unreported,
		Hidden: facts.Hidden, Conflict: facts.Conflict, MergeUnknown: facts.MergeUnknown,
	}
	for _, check := range facts.Checks {
		list := listFor(&v, check)
		if list != nil && !isRedundant(check, facts.Checks) && !slices.Contains(*list, check.Name) {
			*list = append(*list, check.Name)
		}
	}

	// A job can run twice, for the push and for the pull request. The more telling result counts.
	v.FailedOnBase = without(v.FailedOnBase, v.Failed)
	v.Succeeded = without(v.Succeeded, v.AllFailed())
	v.Skipped = without(v.Skipped, slices.Concat(v.Succeeded, v.AllFailed()))
	if len(v.FailedOnBase) > 0 {
		v.Base = facts.Base
	}

	v.State = v.state(facts.AbsentMayStart && len(facts.Absent) > 0)
	return v
}

// listFor returns the list of v that names a check, or nil if the check says nothing about the commit.
func listFor(v *Verdict, check Check) *[]string {
	switch {
	case check.Outcome == HasFailed && check.OnBase:
		return &v.FailedOnBase
	case check.Outcome == HasFailed:
		return &v.Failed
	case check.Outcome == Succeeded:
		return &v.Succeeded
	case check.Outcome == WasSkipped && check.Unprompted:
		return nil
	case check.Outcome == WasSkipped:
		return &v.Skipped
	case check.Outcome == AwaitsApproval:
		return &v.Waiting
	case check.Outcome == WasCancelled:
		return &v.Cancelled
	case check.Unprompted:
		return &v.Background
	}
	return &v.Running
}

// isRedundant reports whether others of its group say all that a check says. A run is named only
// if it has no jobs, awaits approval, or is worse off than they show.
func isRedundant(check Check, all []Check) bool {
	return slices.ContainsFunc(all, func(other Check) bool {
		switch {
		case other.Group != check.Group || other.IsJob == check.IsJob:
			return false
		case check.IsJob: // a job that waits with its run looks like a cancelled one
			return check.Outcome == WasCancelled && other.Outcome == AwaitsApproval
		case check.Outcome == Succeeded, check.Outcome == WasSkipped:
			return true
		}
		return check.Outcome != AwaitsApproval && other.Outcome == check.Outcome
	})
}

func (v Verdict) state(expectsMore bool) State {
	isBlocked := len(v.Waiting)+len(v.Cancelled)+len(v.Unreported) > 0
	switch {
	case len(v.AllFailed()) > 0:
		return Failed
	case len(v.Running) > 0, expectsMore && !v.Conflict && !isBlocked:
		return Pending
	case isBlocked, v.Hidden, len(v.Background) > 0:
		return Incomplete
	case len(v.Succeeded) == 0:
		return None
	case v.Conflict:
		return Incomplete
	}
	return Passed
}

// AllFailed returns the names of all red checks, the branch's own first.
func (v Verdict) AllFailed() []string { return slices.Concat(v.Failed, v.FailedOnBase) }

// IsFinished reports whether nothing that the push has started still runs or is about to.
func (v Verdict) IsFinished() bool { return v.State != Pending && len(v.Running) == 0 }

// LooksClean reports whether the push's checks have passed as far as they can be seen. Nothing
// that the branch's author does would make such a verdict better.
func (v Verdict) LooksClean() bool {
	hasObstacle := v.Conflict || len(v.Waiting)+len(v.Cancelled)+len(v.Unreported) > 0
	return v.State == Passed || v.State == Incomplete && len(v.Succeeded) > 0 && !hasObstacle
}

// MayGrow reports whether there is a reason to expect a check that has not shown up yet.
func (v Verdict) MayGrow() bool {
	hasResult := len(v.AllFailed())+len(v.Waiting)+len(v.Cancelled)+len(v.Succeeded) > 0
	return !hasResult || v.MergeUnknown || !v.Conflict && len(v.Absent)+len(v.Unreported) > 0
}

func without(names, others []string) []string {
	var kept []string
	for _, name := range names {
		if !slices.Contains(others, name) {
			kept = append(kept, name)
		}
	}
	return kept
}
