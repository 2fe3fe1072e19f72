package githubtest

import (
	"cmp"
	"path"
	"slices"
	"strings"
)

func (q request) routeActions(r *Repo, rest string) answer {
	form, ids := numbered(rest)
	switch {
	case form == "runs":
		return q.listRuns(r)
	case form == "workflows":
		return paged(q, r.firstRuns(), q.workflow, "workflows")
	case form == "workflows/N":
		if runs := where(r.firstRuns(), func(run *Run) bool { return idOf(run.workflow) == ids[0] }); runs != nil {
			return ok(q.workflow(runs[0]))
		}
	case form == "jobs/N":
		if j := r.jobs[ids[0]]; j != nil {
			return ok(q.job(j))
		}
	case form == "jobs/N/logs":
		if j := r.jobs[ids[0]]; j != nil {
			return q.getLog(j)
		}
	case strings.HasPrefix(form, "runs/N") && len(ids) > 0:
		if run := r.runByID[ids[0]]; run != nil {
			return q.routeRun(run, strings.TrimPrefix(form, "runs/N"), ids[1:])
		}
	default:
		return q.unknown()
	}
	return notFound()
}

func (q request) routeRun(run *Run, form string, ids []int64) answer {
	a := run.latest()
	if rest, found := strings.CutPrefix(form, "/attempts/N"); found {
		if len(ids) == 0 || ids[0] < 1 || ids[0] > int64(a.number) {
			return notFound()
		}
		a, form = run.attempts[ids[0]-1], rest
	}

	switch form {
	case "":
		return ok(q.attempt(a))
	case "/artifacts":
		return ok(object{"total_count": 0, "artifacts": []object{}})
	case "/pending_deployments":
		return ok(q.pendingDeployments(a))
	case "/logs":
		return q.redirectTo(emptyZip)
	case "/jobs":
		var jobs []*Job
		for _, other := range run.attempts {
			if other == a || q.query.Get("filter") == "all" {
				jobs = append(jobs, other.jobs...)
			}
		}
		return paged(q, jobs, q.job, "jobs")
	}
	return q.unknown()
}

func (q request) listRuns(r *Repo) answer {
	sha := q.query.Get("head_sha")
	runs := where(r.runs, func(run *Run) bool {
		return (sha == "" || sha == run.SHA) && q.wants("branch", run.head.branch) && q.wants("event", run.event) &&
			q.wants("actor", run.head.login) && q.wants("status", run.latest().conclusion, progress(run.latest().conclusion))
	})
	slices.Reverse(runs)
	return paged(q, runs, func(run *Run) object { return q.attempt(run.latest()) }, "workflow_runs")
}

// firstRuns returns the first run of each workflow.
func (r *Repo) firstRuns() []*Run {
	count := map[string]int{}
	return where(r.runs, func(run *Run) bool {
		count[run.workflow]++
		return count[run.workflow] == 1
	})
}

func (r *Run) file() string {
	return cmp.Or(r.path, ".github/workflows/"+strings.ToLower(r.workflow)+".yml")
}

func (q request) workflow(run *Run) object {
	id := idOf(run.workflow)
	return node(id).and(object{
		"name": run.workflow, "path": run.file(), "state": "active", "url": q.url(run.repo, "/actions/workflows/", id),
	}).urls("html badge").fill(longAgo, "created_at updated_at")
}

func (q request) attempt(a *attempt) object {
	run, r := a.run, a.run.repo
	c := r.commits[run.SHA]
	// A run names no pull request from a fork.
	pulls := where(run.from.openFrom(run.head.branch), func(p *Pull) bool {
		return p.repo == p.from && q.query.Get("exclude_pull_requests") != "true"
	})
	return node(run.ID).and(object{
		"name": run.workflow, "workflow_id": idOf(run.workflow), "path": run.file(), "display_title": c.message(),
		"event": run.event, "run_number": run.number, "run_attempt": a.number, "check_suite_id": run.suite,
		"status": a.status(), "conclusion": orNull(a.conclusion),
		"created_at": timestamp(run.attempts[0].started), "run_started_at": timestamp(a.started), "updated_at": timestamp(a.updated),
		"head_branch": run.head.branch, "head_sha": run.SHA, "pull_requests": each(pulls, q.minimalPull),
		"head_commit": object{"id": c.sha, "tree_id": c.sha, "message": c.message(), "timestamp": timestamp(c.at)}.
			fill(c.signature(), "author committer"),
		"repository": q.minimalRepo(r), "head_repository": q.minimalRepo(run.from),
		"url": q.url(r, "/actions/runs/", run.ID), "html_url": r.page("/actions/runs/", run.ID),
	}).fill(q.user(run.head.login), "actor triggering_actor").urls("jobs logs check_suite cancel rerun artifacts workflow")
}

func (q request) minimalPull(p *Pull) object {
	repo := object{"id": p.repo.id, "name": path.Base(p.repo.name), "url": q.url(p.repo)}
	return object{
		"id": p.id, "number": p.Number, "url": q.url(p.repo, "/pulls/", p.Number),
		"head": object{"ref": p.head.branch, "sha": p.head.after, "repo": repo},
		"base": object{"ref": p.base.branch, "sha": p.base.after, "repo": repo},
	}
}

func (q request) job(j *Job) object {
	run, c := j.attempt.run, j.check
	step := func(number int, name, conclusion string) object {
		return object{"number": number, "name": name, "status": progress(conclusion), "conclusion": orNull(conclusion)}.
			fill(timestamp(c.started), "started_at completed_at")
	}

	steps := []object{
		step(1, "Set up job", "success"), step(2, "Run actions/checkout@v4", "success"),
		step(3, j.step, c.conclusion).fill(timestamp(c.ended), "completed_at"),
	}
	for n := range j.advanced {
		steps = slices.Insert(steps, 2+n, step(8+n, "Run a script", "success"))
	}
	if c.conclusion != "" {
		steps = append(steps, step(7, "Complete job", "success").fill(timestamp(c.ended), "started_at completed_at"))
	}
	if j.isUnstarted {
		steps = []object{}
	}

	return c.fields().fill(nil, "runner_id runner_name runner_group_id runner_group_name").and(object{
		"run_id": run.ID, "run_attempt": j.attempt.number, "workflow_name": run.workflow, "head_branch": run.head.branch,
		"steps": steps, "labels": []string{"ubuntu-latest"}, "created_at": timestamp(j.attempt.started),
		"url": q.url(run.repo, "/actions/jobs/", j.ID), "run_url": q.url(run.repo, "/actions/runs/", run.ID),
		"check_run_url": q.url(run.repo, "/check-runs/", j.ID),
	})
}

// pendingDeployments returns the environment that an attempt waits for, if there is one.
func (q request) pendingDeployments(a *attempt) []object {
	if a.status() != "waiting" {
		return []object{}
	}
	reviewers, minutes := []object{{"type": "User", "reviewer": q.user(Login)}}, 0
	if a.run.hasTimer {
		reviewers, minutes = []object{}, 30
	}
	return []object{{
		"environment": object{"name": "production"}, "reviewers": reviewers, "current_user_can_approve": !a.run.hasTimer,
		"wait_timer": minutes, "wait_timer_started_at": timestamp(a.started),
	}}
}
