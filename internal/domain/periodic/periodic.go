// Package periodic decides when the runs of a periodic job are published (LIB-12). All times are Unix
// seconds.
package periodic

import (
	"fmt"
	"time"

	"github.com/tundish-go/tundish/domain"
)

// clockSlack is the tolerance for differences between the replicas' clocks, in seconds (STO-7).
const clockSlack = 60

// Schedule returns the time of the first run after t, or the zero time if there is none.
type Schedule func(t time.Time) time.Time

// Progress is what the replicas share about a periodic job. It is zero before the first of them starts.
type Progress struct {
	Due         int64 `json:"due"`          // of the next run; 0 if there is none
	PublishedAt int64 `json:"published_at"` // when the last run was published; 0 if none was
}

// Next returns the progress at now. If isDue, the run that was due at p.Due must be published together
// with it.
func (s Schedule) Next(p Progress, now int64) (next Progress, isDue bool, err error) {
	if p.Due != 0 && p.Due <= now {
		due, err := s.after(p.Due) // counting from now would let an interval drift
		if wasMissed := due != 0 && due <= now; wasMissed {
			due, err = s.after(now)
		}
		return Progress{Due: due, PublishedAt: now}, true, err
	}

	// A replica whose clock is a little behind must not plan the run that another has just published.
	if clockWasWrong := p.PublishedAt > now+clockSlack; !clockWasWrong {
		now = max(now, p.PublishedAt)
	}
	// The stored time stays unless the schedule has changed to an earlier one. Otherwise each restart
	// would postpone the next run by a whole interval.
	due, err := s.after(now)
	if p.Due == 0 || due != 0 && due < p.Due {
		p.Due = due
	}
	return p, false, err
}

// after returns the first run after a second, rounded up, or 0 if there is none.
func (s Schedule) after(second int64) (int64, error) {
	t := time.Unix(second, 0)
	switch next := s(t); {
	case next.IsZero():
		return 0, nil
	case next.After(t):
		return next.Add(time.Second - 1).Unix(), nil
	default:
		return 0, &domain.Error{
			Code: domain.Invalid, Text: fmt.Sprintf("the schedule says that the run after %s is at %s", t.Format(time.RFC3339), next.Format(time.RFC3339)),
			Remedy: "return a time after the argument, or the zero time to end the schedule",
		}
	}
}
