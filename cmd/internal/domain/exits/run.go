package exits

import (
	"slices"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/sessionjobs"
)

const (
	// MaxPause limits the growth of the pauses during server errors.
	MaxPause = 30 * time.Minute
	// MaxOutage is how long server errors may go on before they use attempts.
	MaxOutage = 12 * time.Hour
)

// Try is one run of the program.
type Try struct {
	Job     int64
	Attempt int // from 1
	Outcome Outcome
	Took    time.Duration

	IsAfterRetries bool // the runner has kept the job through its earlier attempts, which it has not recorded
	ChangedNothing bool // that is why it has failed
}

// Verdict is what the runner does after a try.
type Verdict struct {
	Outcome Outcome       // never Unserved
	Pause   time.Duration // before the next try; 0 for none
}

// Run is what a runner remembers of its tries. The zero value has had none.
type Run struct {
	Done     int
	Failures int // first attempts that have failed since a job was last done
	Pauses   int // tries in a row that were followed by a pause

	// These describe the server errors since a job was last done.
	lastPause, outage time.Duration
	unserved          []int64 // their jobs, the latest last
	yielded           []int64 // those that have let others go first since the last try

	overtaken map[int64]bool // the jobs after whose server errors another job was done
}

// Record notes a try, and judges it (WORK-4). lease is the length of the shortest pause.
func (r *Run) Record(try Try, lease time.Duration) Verdict {
	verdict := Verdict{Outcome: try.Outcome}
	r.yielded = nil
	switch try.Outcome {
	case Done:
		r.recordSuccess(try.Job)
	case Failed:
		r.countFailure(try)
	case Postponed:
		verdict.Pause = lease
	case Unserved:
		verdict = r.recordServerError(try, lease)
	case Interrupted, Lost:
		return verdict
	}

	if r.Pauses++; verdict.Pause == 0 {
		r.Pauses = 0
	}
	return verdict
}

func (r *Run) recordSuccess(job int64) {
	if r.overtaken == nil {
		r.overtaken = map[int64]bool{}
	}
	for _, other := range r.unserved {
		r.overtaken[other] = true
	}
	delete(r.overtaken, job)
	*r = Run{Done: r.Done + 1, overtaken: r.overtaken}
}

// countFailure counts each job once, because a job that fails again says nothing about the program. Neither does one
// that changes nothing, once the program has shown that it can work (WORK-8.4).
func (r *Run) countFailure(try Try) {
	isFirstFailure := try.Attempt == 1 || try.IsAfterRetries
	isAnswer := try.ChangedNothing && r.Done > 0
	if isFirstFailure && !isAnswer {
		r.Failures++
	}
}

func (r *Run) recordServerError(try Try, lease time.Duration) Verdict {
	if serverWorksForOthers := r.overtaken[try.Job] && len(r.unserved) == 0; serverWorksForOthers {
		return Verdict{Outcome: Failed}
	}
	r.unserved = append(slices.DeleteFunc(r.unserved, func(job int64) bool { return job == try.Job }), try.Job)
	r.outage += r.lastPause + try.Took
	r.lastPause = max(lease, min(2*r.lastPause, MaxPause))
	if r.outage < MaxOutage {
		return Verdict{Postponed, r.lastPause}
	}
	r.countFailure(try)
	return Verdict{Failed, r.lastPause}
}

// Yield returns for how long a job that has just been leased steps aside, or 0 if it runs. A job that has met a server
// error does so once before each try. So any other job goes first, or else the one that has waited longest (WORK-4.4).
func (r *Run) Yield(job int64) time.Duration {
	place := slices.Index(r.unserved, job)
	if place < 0 || slices.Contains(r.yielded, job) {
		return 0
	}
	r.yielded = append(r.yielded, job)
	return time.Duration(1+2*place) * time.Second // a delay is rounded by up to a second
}

// GivesUp reports whether the program seems broken, so that the runner must stop before it parks the queue.
func (r *Run) GivesUp() bool { return r.Failures >= sessionjobs.MaxFailures }
