package verdict

import (
	"slices"
	"strings"
)

// Run is one of several runs that a workflow has on one commit, as after a label was added.
type Run struct {
	Outcome Outcome
	Jobs    []Job
}

// Job is a job of a [Run].
type Job struct {
	Key      string // unique within its run, and the same in other runs
	Name     string
	Outcome  Outcome
	HasBegun bool // false for a job that was cancelled before its first step
}

// JobIndex is the place of a job in a list of runs.
type JobIndex struct{ Run, Job int }

// Standing returns which results stand if a workflow has several runs on one commit, the oldest first.
// lead is the run that speaks for the workflow as a whole. A job's result stands until a later job of
// the same name runs, so that a run that skips the tests cannot hide their failure (WATCH-5.2).
func Standing(runs []Run) (lead int, jobs []JobIndex) {
	jobAt := func(at JobIndex) Job { return runs[at.Run].Jobs[at.Job] }
	placeOfKey := map[string]int{}
	for r, run := range runs {
		if runs[lead].Outcome != Running && replaces(run.Outcome, runs[lead].Outcome) {
			lead = r
		}
		for j, job := range run.Jobs {
			place, isKnown := placeOfKey[job.Key]
			if !isKnown {
				placeOfKey[job.Key] = len(jobs)
				jobs = append(jobs, JobIndex{r, j})
			} else if older := jobAt(jobs[place]); replaces(job.Outcome, older.Outcome) || older.isVoid() {
				jobs[place] = JobIndex{r, j}
			}
		}
	}

	// A job without a result may have had a provisional name, which no later job has. So it stands only
	// if no later run has taken its place.
	return lead, slices.DeleteFunc(jobs, func(at JobIndex) bool {
		job := jobAt(at)
		hasNoResult := job.Outcome == WasCancelled || job.Outcome == WasSkipped
		return hasNoResult && slices.ContainsFunc(runs[at.Run+1:], func(later Run) bool {
			return later.Outcome != WasSkipped && (job.isVoid() || !later.skips(job))
		})
	})
}

// replaces reports whether a newer outcome takes the place of an older one.
func replaces(newer, older Outcome) bool {
	switch newer {
	case WasSkipped:
		return older == WasSkipped
	case WasCancelled:
		return older != Succeeded && older != HasFailed
	}
	return true
}

// isVoid reports whether a job says nothing about the commit: it was skipped, or was cancelled before it
// was known whether it would run.
func (j Job) isVoid() bool {
	wasCancelledEarly := j.Outcome == WasCancelled && !j.HasBegun
	return j.Outcome == WasSkipped || wasCancelledEarly
}

// skips reports whether a run has skipped a job. A skipped matrix is listed without its values, and a
// skipped call of a workflow without that workflow's jobs.
func (r Run) skips(job Job) bool {
	return slices.ContainsFunc(r.Jobs, func(other Job) bool {
		name, _, _ := strings.Cut(other.Name, " (")
		isSame := job.Name == name || strings.HasPrefix(job.Name, name+" (") || strings.HasPrefix(job.Name, name+" / ")
		return other.Outcome == WasSkipped && isSame
	})
}
