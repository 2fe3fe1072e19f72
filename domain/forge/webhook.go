package forge

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"
)

// WithdrawsFixed reports whether a filter asks to skip failures that a later webhook has
// overtaken. The recipes for builds do, by binding a variable that changes no result (REC-5).
func WithdrawsFixed(filter string) bool {
	return strings.Contains(filter, `"fixed builds" as $withdraw`)
}

// Webhook is what an event of GitHub or GitLab says about a build or a push.
type Webhook struct {
	repo, branch string // where the commit was pushed
	sha          string
	name         string // the same for builds that repeat each other
	id, attempt  int64
	passed       bool
	trigger      string // only of builds that a new head starts, so that their ids order the heads
	replaced     string // the head before a push
}

// Overtakes reports whether w makes a failure that arrived before it stale: the build has passed
// or runs again, or the branch has a new head. Ids decide, because the build of an older commit
// can end last.
func (w Webhook) Overtakes(failure Webhook) bool {
	switch {
	case failure.sha == "" || w.repo != failure.repo:
		return false
	case w.name == failure.name && w.id == failure.id && w.sha == failure.sha:
		return w.attempt > failure.attempt || w.passed && w.attempt == failure.attempt
	case w.name == failure.name && w.id > failure.id && w.passed:
		return true
	case failure.branch == "" || w.branch != failure.branch:
		return false
	}
	return w.replaced == failure.sha ||
		w.trigger != "" && w.trigger == failure.trigger && w.id > failure.id && w.sha != failure.sha
}

type webhookRepo struct {
	FullName string `json:"full_name"`
}

type webhookRun struct {
	ID                      int64
	Name, Event, Conclusion string
	Workflow                int64       `json:"workflow_id"`
	Attempt                 int64       `json:"run_attempt"`
	SHA                     string      `json:"head_sha"`
	Branch                  string      `json:"head_branch"`
	From                    webhookRepo `json:"head_repository"`
	Suite                   struct {
		ID     int64
		Branch string `json:"head_branch"`
	} `json:"check_suite"`
}

type webhookPayload struct {
	Ref, Before string // of a push

	Repository          webhookRepo
	Run                 *webhookRun `json:"workflow_run"`
	Check               *webhookRun `json:"check_run"`
	ID                  int64       // of a commit status, like the next fields
	SHA, Context, State string
	Branches            []struct {
		Name   string
		Commit struct{ SHA string }
	}

	Kind    string `json:"object_kind"` // GitLab
	Project struct {
		ID   int64
		Path string `json:"path_with_namespace"`
	}
	Request struct {
		From int64 `json:"source_project_id"`
	} `json:"merge_request"`
	Pipeline struct {
		ID                       int64
		Ref, SHA, Source, Status string
	} `json:"object_attributes"`
}

// ParseWebhook reads a workflow run, check run, commit status, pipeline or push. Any other
// payload gives a Webhook that overtakes nothing and is never overtaken.
func ParseWebhook(payload []byte) Webhook {
	var p webhookPayload
	_ = json.Unmarshal(payload, &p) // fills what has the right form
	repo := cmp.Or(p.Repository.FullName, p.Project.Path)
	switch {
	case p.Run != nil:
		r := p.Run
		return Webhook{
			repo: cmp.Or(r.From.FullName, repo), branch: r.Branch, sha: r.SHA, trigger: headTrigger(r.Event),
			name: fmt.Sprintln("run", r.Workflow, r.Event, r.Branch, r.Name), id: r.ID, attempt: r.Attempt, passed: r.Conclusion == "success",
		}
	case p.Check != nil:
		c := p.Check
		return Webhook{
			repo: repo, branch: c.Suite.Branch, sha: c.SHA,
			name: fmt.Sprintln("check", c.Suite.ID, c.SHA, c.Name), id: c.ID, passed: c.Conclusion == "success",
		}
	case p.Context != "":
		return Webhook{
			repo: repo, branch: p.onlyBranch(), sha: p.SHA,
			name: fmt.Sprintln("status", p.SHA, p.Context), id: p.ID, passed: p.State == "success",
		}
	case p.Kind == "pipeline":
		if from := p.Request.From; from != 0 && from != p.Project.ID {
			repo = fmt.Sprintln("fork", from)
		}
		l := p.Pipeline
		return Webhook{
			repo: repo, branch: l.Ref, sha: l.SHA, trigger: headTrigger(l.Source),
			name: fmt.Sprintln("pipeline", l.ID), id: l.ID, passed: l.Status == "success",
		}
	}
	return Webhook{repo: repo, branch: strings.TrimPrefix(p.Ref, "refs/heads/"), replaced: p.Before}
}

func headTrigger(event string) string {
	if event == "push" || event == "pull_request" || event == "merge_request_event" {
		return event
	}
	return ""
}

// onlyBranch returns the branch whose head a status is about, unless there are several.
func (p *webhookPayload) onlyBranch() (name string) {
	for _, b := range p.Branches {
		if b.Commit.SHA != p.SHA {
			continue
		}
		if name != "" {
			return ""
		}
		name = b.Name
	}
	return name
}
