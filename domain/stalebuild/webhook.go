package stalebuild

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"
)

// WithdrawsFixed reports whether a subscription's jq filter contains the marker that tells tundish to skip build
// failures made stale by a later webhook. The marker is a binding of the variable $withdraw, which does not change the
// filter's result. The ready-made subscriptions for builds contain it (REC-5).
func WithdrawsFixed(filter string) bool {
	return strings.Contains(filter, `"fixed builds" as $withdraw`)
}

// Webhook holds the details of a build or a push, taken from a GitHub or GitLab event.
type Webhook struct {
	repo, branch string // where the commit was pushed
	sha          string
	name         string // identifies the build across its repeats
	id, attempt  int64
	passed       bool
	trigger      string // the event that started the build, or "" unless a new head causes it; see headTrigger
	replaced     string // for a push, the previous head
}

// Overtakes reports whether the webhook w makes an earlier webhook about a failed build stale. This is the case if the
// build has passed or is running again, or if the branch has a new head. Builds are compared by their ids rather than
// by their order of arrival, because the build of an older commit can finish last.
func (w Webhook) Overtakes(failure Webhook) bool {
	if failure.sha == "" || w.repo != failure.repo {
		return false
	}

	isSameBuild := w.name == failure.name
	isNewer := w.id > failure.id
	switch {
	case isSameBuild && w.id == failure.id && w.sha == failure.sha:
		if w.attempt == failure.attempt {
			return w.passed
		}
		return w.attempt > failure.attempt
	case isSameBuild && isNewer && w.passed:
		return true
	case failure.branch == "" || w.branch != failure.branch:
		return false
	}

	hasSameTrigger := w.trigger != "" && w.trigger == failure.trigger
	buildsNewerHead := hasSameTrigger && isNewer && w.sha != failure.sha
	return w.replaced == failure.sha || buildsNewerHead
}

type webhookRepo struct {
	FullName string `json:"full_name"`
}

// webhookRun holds the fields of a GitHub workflow run or check run.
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

// webhookPayload combines the fields of all events that ParseWebhook understands.
type webhookPayload struct {
	Ref, Before string // of a push

	Repository          webhookRepo
	Run                 *webhookRun `json:"workflow_run"`
	Check               *webhookRun `json:"check_run"`
	ID                  int64       // this field and the next four belong to a commit status
	SHA, Context, State string
	Branches            []struct {
		Name   string
		Commit struct{ SHA string }
	}

	Kind    string `json:"object_kind"` // this field and the rest belong to GitLab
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

// ParseWebhook parses the payload of a workflow run, check run, commit status, pipeline or push. For any other payload,
// it returns a Webhook for which [Webhook.Overtakes] is always false, whether it is the receiver or the argument.
func ParseWebhook(payload []byte) Webhook {
	var p webhookPayload
	_ = json.Unmarshal(payload, &p) // a field of an unexpected type stays empty
	repo := cmp.Or(p.Repository.FullName, p.Project.Path)

	switch {
	case p.Run != nil:
		r := p.Run
		return Webhook{
			repo:    cmp.Or(r.From.FullName, repo),
			branch:  r.Branch,
			sha:     r.SHA,
			trigger: headTrigger(r.Event),
			name:    fmt.Sprintln("run", r.Workflow, r.Event, r.Branch, r.Name),
			id:      r.ID,
			attempt: r.Attempt,
			passed:  r.Conclusion == "success",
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

// headTrigger returns event if it is a push, a pull request or a merge request, and otherwise "".
// Among the builds that one of these events starts, a higher id means a newer head.
func headTrigger(event string) string {
	if event == "push" || event == "pull_request" || event == "merge_request_event" {
		return event
	}
	return ""
}

// onlyBranch returns the branch whose head a commit status is about, or "" unless there is exactly
// one.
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
