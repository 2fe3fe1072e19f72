// Package periodic decides when the runs of a periodic job are published, and whether the next run can be expected on
// time (LIB-12). All times are Unix seconds.
//
// This package is not covered by the guides and may change in any release.
package periodic

import (
	"fmt"
	"time"

	"github.com/tundish-go/tundish/domain"
)

// clockSlack is the tolerance for differences between the replicas' clocks, in seconds (STO-7).
const clockSlack = 60

// If a schedule returns no later run, it is called again with times that advance by retryStep, up to retrySpan ahead.
const (
	retryStep = time.Minute
	retrySpan = 24 * time.Hour
)

// Schedule returns the time of the first run after t, or the zero time if there is none.
type Schedule func(t time.Time) time.Time

// Progress is the state of a periodic job, shared by all replicas. It is zero until the first replica starts.
type Progress struct {
	Due         int64 `json:"due"`          // time of the next run; 0 if there is none
	PublishedAt int64 `json:"published_at"` // when the last run was published, or 0 if never
}

// Plan describes what a replica must do now.
type Plan struct {
	Progress      // the progress to store
	IsDue    bool // a run is due and must be published in the same commit
	// StalledAt is a time for which the schedule failed to return a later run, so that it had to be called again with
	// later times. It is 0 if this did not happen.
	StalledAt int64
}

// Next returns the plan at now, for the stored progress p.
func (s Schedule) Next(p Progress, now int64) (plan Plan, err error) {
	after := func(second int64) (int64, error) {
		due, stalled, err := s.after(second)
		if stalled {
			plan.StalledAt = second
		}
		return due, err
	}
	if p.Due != 0 && p.Due <= now {
		due, err := after(p.Due) // counting from now would let an interval drift
		if wasMissed := due != 0 && due <= now; wasMissed {
			due, err = after(now)
		}
		plan.Progress, plan.IsDue = Progress{Due: due, PublishedAt: now}, true
		return plan, err
	}

	// A replica whose clock is a little behind must not plan the run that another has just published.
	if clockWasWrong := p.PublishedAt > now+clockSlack; !clockWasWrong {
		now = max(now, p.PublishedAt)
	}
	// The stored time stays unless the schedule has changed to an earlier one. Otherwise each restart
	// would postpone the next run by a whole interval.
	plan.Progress = p
	due, err := after(now)
	if err != nil {
		return plan, err
	}
	if p.Due == 0 || due != 0 && due < p.Due {
		plan.Due = due
	}
	return plan, nil
}

// after returns the first run after a second, rounded up, or 0 if there is none. stalled says that only
// a later time got an answer. That happens where summer time begins, because time.Date may turn the
// missing hour into the one before it.
func (s Schedule) after(second int64) (due int64, stalled bool, err error) {
	t := time.Unix(second, 0)
	first := s(t)
	for asked, next := t, first; ; next = s(asked) {
		switch {
		case next.IsZero():
			return 0, asked.After(t), nil
		case next.After(asked):
			return next.Add(time.Second - 1).Unix(), asked.After(t), nil
		}
		if asked = asked.Add(retryStep); asked.Sub(t) > retrySpan {
			return 0, false, &domain.Error{
				Code: domain.Invalid, Text: fmt.Sprintf("the schedule says that the run after %s is at %s", t.Format(time.RFC3339), first.Format(time.RFC3339)),
				Remedy: "return a time after the argument, or the zero time to end the schedule",
			}
		}
	}
}
