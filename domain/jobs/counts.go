package jobs

import (
	"fmt"
	"strconv"
)

// This file holds the pure rules about a queue of jobs as a whole: how far it has got ([Counts]), when the
// user is told of its end ([Ledger]), and which jobs can be cancelled (JOB-5 to JOB-7).

// MaxCounted is the maximum number of rows read for one count, so that its cost does not grow with the queue.
const MaxCounted = 10_000

// Counts holds the number of stored jobs in each state for a leasing subscription (JOB-5.1).
type Counts struct {
	Done, Running, Dead int64
	Waiting             int64 // includes retries, and scheduled messages that are due
	Retrying            int64 // Waiting jobs that have been attempted before, including postponed ones
	HeldUp              int64 // blocked by a dead letter; not included in Waiting
	IsPaused            bool

	// These fields indicate that counting stopped early, so the corresponding count is a lower bound.
	MoreDone, MoreRunning, MoreWaiting bool
}

// With returns the counts after adding one item in the given state. An item that no worker will receive, such as an
// expired one, is not a job and is not counted.
func (c Counts) With(state State) Counts {
	switch state {
	case Done:
		c.Done++
	case Running:
		c.Running++
	case Waiting, Broken:
		c.Waiting++
	case Retrying:
		c.Waiting++
		c.Retrying++
	case Dead:
		c.Dead++
	}
	return c
}

// Open returns how many of the counted jobs are running, or will run without intervention.
func (c Counts) Open() int64 { return c.Running + c.Waiting }

// HasOpen reports whether any job is open, or whether one of the uncounted jobs might be (JOB-5.2).
func (c Counts) HasOpen() bool { return c.Open() > 0 || c.MoreRunning || c.MoreWaiting }

// Part is the number of jobs in one state.
type Part struct {
	Word    string
	Count   int64
	IsBound bool // Count is a lower bound
}

// Figure returns the count, with a plus sign if it is a lower bound.
func (p Part) Figure() string {
	if p.IsBound {
		return strconv.FormatInt(p.Count, 10) + "+"
	}
	return strconv.FormatInt(p.Count, 10)
}

func (p Part) String() string { return p.Figure() + " " + p.Word }

// Parts returns the four counts that are always shown, in order.
func (c Counts) Parts() [4]Part {
	return [4]Part{{"done", c.Done, c.MoreDone}, {"running", c.Running, c.MoreRunning}, {"waiting", c.Waiting, c.MoreWaiting}, {"dead", c.Dead, false}}
}

// PartsWithRetries is like [Counts.Parts], but counts the retrying jobs separately from the waiting ones (JOB-5.4).
// Retrying and running jobs both have leases, so if one of these two counts is a lower bound, so is the other.
func (c Counts) PartsWithRetries() [5]Part {
	parts := c.Parts()
	done, running, waiting, dead := parts[0], parts[1], parts[2], parts[3]
	waiting.Count -= c.Retrying
	return [5]Part{done, running, waiting, {"retrying", c.Retrying, c.MoreRunning}, dead}
}

// Remark returns a note on what is keeping jobs from running, such as "3 held up, paused", or "" if nothing is.
func (c Counts) Remark() string {
	switch {
	case c.HeldUp > 0 && c.IsPaused:
		return fmt.Sprintf("%d held up, paused", c.HeldUp)
	case c.HeldUp > 0:
		return fmt.Sprintf("%d held up", c.HeldUp)
	case c.IsPaused:
		return "paused"
	}
	return ""
}

// String returns a summary such as "9 done, 1 running, 2 waiting, 0 dead".
func (c Counts) String() string {
	parts := c.Parts()
	text := fmt.Sprintf("%s, %s, %s, %s", parts[0], parts[1], parts[2], parts[3])
	if remark := c.Remark(); remark != "" {
		text += ", " + remark
	}
	return text
}
