package githubtest

import (
	"fmt"
	"slices"
	"time"
)

// Run is a run of a workflow. It completes with its last job.
type Run struct {
	ID  int64
	SHA string

	repo, from      *Repo
	head            push
	number          int
	suite           int64
	workflow, event string
	path            string // if it has no file
	attempts        []*attempt
	hasTimer        bool // its environment has a wait timer, and no reviewer
}

type attempt struct {
	run              *Run
	number           int
	jobs             []*Job
	conclusion       string
	started, updated time.Time
}

// Job is a job in one attempt of a run.
type Job struct {
	ID int64

	attempt      *attempt
	check        *Check
	step, output string
	logStatus    int
	advanced     int // steps that have passed since it began
	isUnstarted  bool
	tolerated    bool // its failure does not fail the run
}

// Run starts a run for the last push to a branch, with its jobs in progress.
func (r *Repo) Run(branch, workflow string, jobs ...string) *Run {
	defer r.s.change()()
	return r.newRun("push", r, r.mustHead(branch), workflow, jobs)
}

// RunFor is like Run for another event than a push, such as "schedule".
func (r *Repo) RunFor(event, branch, workflow string, jobs ...string) *Run {
	defer r.s.change()()
	return r.newRun(event, r, r.mustHead(branch), workflow, jobs)
}

// Post starts a check run that a step creates with the workflow's token, such as a report of tests.
// It is in the run's suite, but is none of its jobs.
func (r *Run) Post(name string) *Check {
	defer r.repo.s.change()()
	return r.repo.newCheck(r.suite, r.SHA, "github-actions", name)
}

func (r *Repo) newRun(event string, from *Repo, head push, workflow string, jobs []string) *Run {
	run := &Run{
		ID: r.s.newID(), SHA: head.after, repo: r, from: from, head: head,
		number: len(r.runs) + 1, suite: r.s.newID(), workflow: workflow, event: event,
	}
	r.runs, r.runByID[run.ID] = append(r.runs, run), run
	a := run.newAttempt()
	for _, name := range jobs {
		a.newJob(name)
	}
	return run
}

func (r *Run) newAttempt() *attempt {
	now := r.repo.s.now()
	r.attempts = append(r.attempts, &attempt{run: r, number: len(r.attempts) + 1, started: now, updated: now})
	return r.latest()
}

func (r *Run) latest() *attempt { return r.attempts[len(r.attempts)-1] }

func (a *attempt) newJob(name string) *Job {
	r := a.run.repo
	c := r.newCheck(a.run.suite, a.run.SHA, "github-actions", name)
	c.url = r.page("/actions/runs/", a.run.ID, "/job/", c.ID)
	j := &Job{ID: c.ID, attempt: a, check: c, step: "Run make"}
	a.jobs, r.jobs[j.ID] = append(a.jobs, j), j
	return j
}

// Job returns a job of the latest attempt. It panics if there is none of that name.
func (r *Run) Job(name string) *Job {
	defer r.repo.s.lock()()
	for _, j := range r.latest().jobs {
		if j.check.name == name {
			return j
		}
	}
	panic(fmt.Sprintf("githubtest: the run of %s has no job %q", r.workflow, name))
}

// End ends the jobs in progress with a conclusion. A run without jobs gets it itself.
func (r *Run) End(conclusion string) {
	defer r.repo.s.change()()
	a := r.latest()
	if len(a.jobs) == 0 {
		a.conclusion, a.updated = conclusion, r.repo.s.now()
	}
	for _, j := range a.jobs {
		if j.check.conclusion == "" {
			j.end(conclusion)
		}
	}
}

// Wait makes the run wait for the approval of a deployment, or go on.
func (r *Run) Wait(waits bool) {
	defer r.repo.s.change()()
	for _, j := range r.latest().jobs {
		j.check.waits = waits
	}
}

// WaitForTimer makes the run wait for the timer of an environment.
func (r *Run) WaitForTimer() {
	r.Wait(true)
	defer r.repo.s.change()()
	r.hasTimer = true
}

func (a *attempt) status() string {
	if slices.ContainsFunc(a.jobs, func(j *Job) bool { return j.check.status() == "waiting" }) {
		return "waiting"
	}
	return progress(a.conclusion)
}

// Rerun starts another attempt of all jobs, which get new ids.
func (r *Run) Rerun() { r.rerun(false) }

// RerunFailed is like Rerun, but the jobs that passed keep their result.
func (r *Run) RerunFailed() { r.rerun(true) }

func (r *Run) rerun(keepGreen bool) {
	defer r.repo.s.change()()
	jobs := r.latest().jobs
	a := r.newAttempt()
	for _, old := range jobs {
		if c := a.newJob(old.check.name).check; keepGreen && old.check.conclusion == "success" {
			c.conclusion, c.started, c.ended = "success", old.check.started, old.check.ended
		}
	}
	a.conclude()
}

// Advance passes a step. That changes the job, but not its check run.
func (j *Job) Advance() {
	defer j.check.repo.s.change()()
	j.advanced++
}

// ContinueOnError lets the run pass even if the job fails.
func (j *Job) ContinueOnError() *Job {
	defer j.check.repo.s.lock()()
	j.tolerated = true
	return j
}

// Pass ends the job with success.
func (j *Job) Pass() { j.End("success") }

// End ends the job with a conclusion.
func (j *Job) End(conclusion string) {
	defer j.check.repo.s.change()()
	j.end(conclusion)
}

// Fail ends the job at a step that has printed output.
func (j *Job) Fail(step, output string) {
	defer j.check.repo.s.change()()
	j.step, j.output = step, output
	j.end("failure")
}

// TimeOut ends the job as timeout-minutes does: it is cancelled, and only an annotation says why.
func (j *Job) TimeOut() {
	defer j.check.repo.s.change()()
	j.check.annotations = []annotation{{".github", 1, "The job has exceeded the maximum execution time of 10m0s"}}
	j.end("cancelled")
}

func (j *Job) end(conclusion string) {
	c := j.check
	c.conclusion, c.ended = conclusion, c.repo.s.now()
	if message := runnerError(conclusion); message != "" {
		c.annotations = append(c.annotations, annotation{".github", 1, message})
	}
	j.attempt.conclude()
}

// conclude gives an attempt its jobs' worst conclusion once all have ended. Until then, the
// run does not show that a job has failed.
func (a *attempt) conclude() {
	var found []string
	for _, j := range a.jobs {
		if found = append(found, j.check.conclusion); j.tolerated && j.check.conclusion == "failure" {
			found[len(found)-1] = "success"
		}
	}
	if found == nil || slices.Contains(found, "") {
		return
	}
	order := []string{"success", "cancelled", "timed_out", "failure"}
	a.conclusion = slices.MaxFunc(found, func(x, y string) int { return slices.Index(order, x) - slices.Index(order, y) })
	a.updated = a.run.repo.s.now()
}
