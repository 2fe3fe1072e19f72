// Package exits has the pure rules of tundish work: what the end of a program means for its job, and when the
// runner pauses or gives up (WORK-3, WORK-4).
package exits

import (
	"time"

	"github.com/tundish-go/tundish/internal/domain/jobs"
)

// CodeUnavailable is the exit code with which a program says that it cannot work at present. It is EX_TEMPFAIL
// of sysexits.h.
const CodeUnavailable = 75

// Stop says why the runner has stopped a program.
type Stop uint8

// The values of Stop.
const (
	NotStopped Stop = iota // the program has ended by itself
	ByShutdown             // the runner is ending
	ByTimeout
	ByLoss // the job was cancelled, or its lease has ended
)

// Exit describes the end of a program.
type Exit struct {
	Code int // -1 if a signal has ended the program
	Stop Stop
	// ReportsOutage says that its last lines have a host's message about a usage limit or a server's error.
	ReportsOutage bool
}

// Outcome is what an exit means for the job.
type Outcome uint8

// The values of Outcome.
const (
	Done        Outcome = iota // it is acked
	Failed                     // it has used an attempt
	Postponed                  // it is given back, and the runner pauses
	Interrupted                // it is given back
	Lost                       // it is no longer the runner's
)

// Outcome judges the exit. The code of a stopped program means nothing, because agents exit 0 when they are
// interrupted.
func (e Exit) Outcome() Outcome {
	switch {
	case e.Stop == ByShutdown:
		return Interrupted
	case e.Stop == ByLoss:
		return Lost
	case e.Stop == ByTimeout:
		return Failed
	case e.Code == 0:
		return Done
	case e.Code == CodeUnavailable, e.ReportsOutage:
		return Postponed
	}
	return Failed
}

// ShutdownWait returns how long a runner waits for a signal of its own before it believes the exit code of a
// program that has run for the given time. A shutdown signals both, and the program may react first. The wait is
// short beside the job, so quick jobs have none (WORK-6.5).
func ShutdownWait(ran time.Duration) time.Duration {
	return min(ran/20, time.Second).Truncate(10 * time.Millisecond)
}

// Streak counts a runner's recent setbacks. The zero value has had none.
type Streak struct {
	Failures int // first attempts that have failed since a job was last done
	Pauses   int // since a job was last done or has failed
}

// After returns the streak after an attempt, whose number begins at 1. A job that fails again says nothing
// about the program, so only first attempts count.
func (s Streak) After(outcome Outcome, attempt int) Streak {
	switch outcome {
	case Done:
		return Streak{}
	case Failed:
		s.Pauses = 0
		if attempt == 1 {
			s.Failures++
		}
	case Postponed:
		s.Pauses++
	case Interrupted, Lost:
	}
	return s
}

// GivesUp reports whether the program seems broken, so that the runner must stop before it parks the queue.
func (s Streak) GivesUp() bool { return s.Failures >= jobs.MaxFailures }
