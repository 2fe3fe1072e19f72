package githubtest

import (
	"net/http"
	"slices"
	"time"
)

// Check is a check run. Each job of Actions has one, with the job's id.
type Check struct {
	ID int64

	repo                *Repo
	suite               int64
	sha, app, name, url string
	conclusion, summary string
	started, ended      time.Time
	annotations         []annotation
	replaced            bool
	waits               bool // for the approval of a deployment
}

type annotation struct {
	path    string
	line    int
	message string
}

type status struct {
	id                          int64
	context, state, description string
	at                          time.Time
}

// Check starts a check run of an app. It replaces the commit's earlier one of that app and name.
func (r *Repo) Check(sha, app, name string) *Check {
	defer r.s.change()()
	return r.newCheck(idOf(sha+app), sha, app, name)
}

func (r *Repo) newCheck(suite int64, sha, app, name string) *Check {
	for _, old := range r.checks[sha] {
		old.replaced = old.replaced || old.suite == suite && old.name == name
	}
	c := &Check{ID: r.s.newID(), repo: r, suite: suite, sha: sha, app: app, name: name, started: r.s.now()}
	c.url = r.page("/runs/", c.ID)
	r.checks[sha], r.checkIDs[c.ID] = append(r.checks[sha], c), c
	return c
}

// End completes the check run.
func (c *Check) End(conclusion, summary string) {
	defer c.repo.s.change()()
	c.conclusion, c.summary, c.ended = conclusion, summary, c.repo.s.now()
}

// Annotate adds an annotation of the level failure.
func (c *Check) Annotate(path string, line int, message string) {
	defer c.repo.s.change()()
	c.annotations = append(c.annotations, annotation{path, line, message})
}

// Status sets a commit's status for a context: pending, success, failure or error.
func (r *Repo) Status(sha, context, state, description string) {
	defer r.s.change()()
	others := where(r.statuses[sha], func(s status) bool { return s.context != context })
	r.statuses[sha] = append(others, status{r.s.newID(), context, state, description, r.s.now()})
}

func progress(conclusion string) string {
	if conclusion == "" {
		return "in_progress"
	}
	return "completed"
}

func (c *Check) status() string {
	if c.waits && c.conclusion == "" {
		return "waiting"
	}
	return progress(c.conclusion)
}

// fields returns what a check run and its job have in common.
func (c *Check) fields() object {
	return node(c.ID).and(object{
		"name": c.name, "head_sha": c.sha, "html_url": c.url, "status": c.status(), "conclusion": orNull(c.conclusion),
		"started_at": timestamp(c.started), "completed_at": timestamp(c.ended),
	})
}

func (q request) check(c *Check) object {
	self := q.url(c.repo, "/check-runs/", c.ID)
	return c.fields().and(object{
		"url": self, "details_url": c.url, "external_id": "", "check_suite": object{"id": c.suite}, "pull_requests": []object{},
		"output": object{
			"title": nil, "summary": orNull(c.summary), "text": nil,
			"annotations_count": len(c.annotations), "annotations_url": self + "/annotations",
		},
		"app": node(idOf(c.app)).fill(c.app, "slug name description").fill(site+"apps/"+c.app, "html_url external_url").
			fill(longAgo, "created_at updated_at").and(object{"owner": q.user(c.app), "permissions": object{}, "events": []string{}}),
	})
}

func checksRefused() answer {
	return refuse(http.StatusForbidden, "Resource not accessible by personal access token")
}

func (q request) listChecks(r *Repo, sha string) answer {
	if r.refusesChecks {
		return checksRefused()
	}
	checks := where(r.checks[sha], func(c *Check) bool {
		return (!c.replaced || q.query.Get("filter") == "all") && q.wants("check_name", c.name) && q.wants("status", progress(c.conclusion))
	})
	slices.Reverse(checks)
	return paged(q, checks, q.check, "check_runs")
}

func (q request) listAnnotations(r *Repo, id int64) answer {
	c := r.checkIDs[id]
	switch {
	case r.refusesChecks:
		return checksRefused()
	case c == nil:
		return notFound()
	}
	return paged(q, c.annotations, func(a annotation) object {
		return object{"path": a.path, "message": a.message, "annotation_level": "failure", "blob_href": r.page("/blob/", c.sha, "/", a.path)}.
			fill(a.line, "start_line end_line").fill(nil, "start_column end_column title raw_details")
	}, "")
}

func (q request) getStatus(r *Repo, sha string) answer {
	states := map[string]bool{}
	for _, s := range r.statuses[sha] {
		states[s.state] = true
	}
	combined := "success"
	if states["failure"] || states["error"] {
		combined = "failure"
	} else if states["pending"] || len(states) == 0 {
		combined = "pending"
	}
	self := q.url(r, "/commits/", sha)
	return paged(q, r.statuses[sha], func(s status) object {
		return node(s.id).fill(timestamp(s.at), "created_at updated_at").and(object{
			"context": s.context, "state": s.state, "description": orNull(s.description),
			"target_url": "https://ci.example.com/" + sha, "avatar_url": nil, "url": q.url(r, "/statuses/", sha),
		})
	}, "statuses", object{"state": combined, "sha": sha, "repository": q.minimalRepo(r), "commit_url": self, "url": self + "/status"})
}
