package tasks

import (
	"fmt"
	"slices"

	"github.com/tundish-go/tundish/domain/jobs"
)

// Job is an item that came from a file, with its state in that file's subscription.
type Job struct {
	ID     int64
	Key    Key
	Number string // see [NumberOfJob]
	State  jobs.State
}

// Status describes what happens, when a run starts, to a task or to a job whose task is gone. A dry run prints these
// values.
type Status string

// The values of Status.
const (
	New     Status = "new"     // the task gets a job
	Edited  Status = "edited"  // a new job replaces the old one
	Waiting Status = "waiting" // this and the next three statuses describe a job that is kept
	Running Status = "running"
	Done    Status = "done"
	Dead    Status = "dead"
	Closed  Status = "ticked"  // the job is canceled, because its checkbox is no longer empty
	Removed Status = "removed" // the job is canceled, because its task was removed from the file
)

// Publishes reports whether the task gets a new job.
func (s Status) Publishes() bool { return s == New || s == Edited }

// Cancels reports whether the old job is deleted.
func (s Status) Cancels() bool { return s == Edited || s == Closed || s == Removed }

// Step is one entry in a [Plan].
type Step struct {
	Status Status
	Task   Task  // zero if it was removed
	Job    int64 // the id of the existing job; 0 for none
	// HasNewDetails indicates that the lines below an open task differ from those in its job.
	HasNewDetails bool
	// HasNewSection indicates that the headings above an open task differ from those in its job.
	HasNewSection bool
}

// Plan contains one step for each open task, in file order, followed by one for each job that must be canceled.
type Plan []Step

// Count returns how many steps have one of the statuses.
func (p Plan) Count(statuses ...Status) (count int) {
	for _, step := range p {
		if slices.Contains(statuses, step.Status) {
			count++
		}
	}
	return count
}

// String returns a summary of the open tasks.
func (p Plan) String() string {
	text := fmt.Sprintf("%d new, %d waiting, %d done, %d dead", p.Count(New, Edited), p.Count(Waiting), p.Count(Done), p.Count(Dead))
	if running := p.Count(Running); running > 0 {
		text += fmt.Sprintf(", %d running", running)
	}
	return text
}

// maxMatchings bounds the work on a file in which thousands of tasks have the same title.
const maxMatchings = 10

// Compare returns the changes that make a queue match its file (TASK-3).
func Compare(tasks []Task, jobs []Job) Plan {
	var open, cancelled Plan
	var jobOfTask, unmatched []Job
	// A ticked task that has lost its job may match another. That is settled now, so that the next start changes
	// nothing.
	for range maxMatchings {
		jobOfTask, unmatched = match(tasks, jobs)
		isClosed := map[int64]bool{}
		for i, job := range jobOfTask {
			if tasks[i].Mark != Open && job.isIdle() {
				isClosed[job.ID], cancelled = true, append(cancelled, Step{Status: Closed, Task: tasks[i], Job: job.ID})
			}
		}
		if len(isClosed) == 0 {
			break
		}
		jobs = slices.DeleteFunc(slices.Clone(jobs), func(job Job) bool { return isClosed[job.ID] })
	}

	for i, job := range jobOfTask {
		if task := tasks[i]; task.Mark == Open {
			open = append(open, Step{
				Status: statusOf(task, job), Task: task, Job: job.ID,
				HasNewDetails: job.Key.Details != task.Key.Details, HasNewSection: job.Key.Section != task.Key.Section,
			})
		}
	}
	for _, job := range unmatched {
		if job.isIdle() {
			cancelled = append(cancelled, Step{Status: Removed, Job: job.ID})
		}
	}
	return append(open, cancelled...)
}

// ShareAny reports whether one of the jobs corresponds to any of the tasks.
func ShareAny(tasks []Task, jobs []Job) bool {
	_, unmatched := match(tasks, jobs)
	return len(unmatched) < len(jobs)
}

func (j Job) isIdle() bool {
	return j.ID != 0 && j.State != jobs.Done && j.State != jobs.Running
}

// statusOf returns the status of an open task. Its job is zero if it has none.
func statusOf(task Task, job Job) Status {
	switch {
	case job.ID == 0:
		return New
	case job.State == jobs.Done:
		return Done
	case job.State == jobs.Running:
		return Running
	case job.Key.Details != task.Key.Details, job.State == jobs.Skipped: // no runner would get a job that seek has passed
		return Edited
	case job.State == jobs.Dead:
		return Dead
	}
	return Waiting
}
