package github

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	gh "github.com/google/go-github/v93/github"

	"github.com/tundish-go/tundish/domain/forge"
)

type run struct {
	ID, Workflow, Started int64
	Suite                 int64 `json:",omitempty"` // of its jobs' check runs
	Attempt               int
	Name, Event, URL      string
	Conclusion            string
	Actor, Branch         string
	From                  repository
}

func runOf(r *gh.WorkflowRun) (run, bool) {
	return run{
		ID: r.GetID(), Workflow: r.GetWorkflowID(), Started: unix(r.RunStartedAt), Suite: r.GetCheckSuiteID(), Attempt: r.GetRunAttempt(),
		Name: cmp.Or(r.GetName(), r.GetPath(), "workflow"), Event: r.GetEvent(), URL: r.GetHTMLURL(), Conclusion: outcome(r.GetStatus(), r.GetConclusion()),
		Actor: r.GetActor().GetLogin(), Branch: r.GetHeadBranch(), From: identify(r.HeadRepository),
	}, r.ID != nil
}

func (r run) group() string { return fmt.Sprint("workflow ", r.Workflow, " ", r.Event) }

// runs returns the newest run of each workflow and event. Other branches and forks can have
// runs of the same commit.
func (s *survey) runs(ctx context.Context, repo string) ([]run, error) {
	runs, err := list(ctx, s.cache, under(repo, "/actions/runs?head_sha=%s", url.QueryEscape(s.look.Head)), func(a *gh.WorkflowRuns) []*gh.WorkflowRun { return a.WorkflowRuns }, runOf)
	if err != nil && !hasStatus(err, http.StatusNotFound) { // a server can be without Actions
		return nil, err
	}
	runs = slices.DeleteFunc(runs, func(r run) bool { return !s.repo.is(r.From) || r.Branch != "" && r.Branch != s.look.Branch })
	return newest(runs, run.group, func(r run) int64 { return r.ID }), nil
}

// addRuns adds runs and their jobs to the look. checks has the check runs of the commit.
func (s *survey) addRuns(ctx context.Context, repo string, runs []run, checks []report) error {
	for _, r := range runs {
		if r.Event == "push" {
			s.look.Pusher = cmp.Or(r.Actor, s.look.Pusher)
		}
		whole := forge.Check{
			Group: r.group(), Attempt: fmt.Sprint(r.ID, r.Attempt), Unprompted: !slices.Contains([]string{"push", "pull_request", "pull_request_target", "workflow_run"}, r.Event),
			Result: resultOf(r.Conclusion), TimedOut: r.Conclusion == "timed_out", Name: r.Name, URL: r.URL,
			Stopped: stopped(r.Conclusion), Held: held(r.Conclusion),
			Command: fmt.Sprintf("gh run view %d --repo %s", r.ID, strings.TrimPrefix(s.host+"/"+repo, "github.com/")),
		}
		jobs, err := s.jobs(ctx, repo, r, whole, checks)
		if err != nil {
			return err
		}
		switch {
		case whole.Result == forge.Red && slices.ContainsFunc(jobs, func(c forge.Check) bool { return c.Result == forge.Red }):
			whole.Result = forge.Skipped // its jobs speak for it
		case r.Conclusion == "startup_failure":
			whole.Cause = func(int) string { return "The workflow could not start, so there is no log. Check its file." }
		case whole.Result == forge.Red:
			if whole.Result, err = s.confirm(ctx, repo, r); err != nil {
				return err
			}
		}
		s.look.Checks = append(append(s.look.Checks, whole), jobs...)
	}
	return nil
}

// confirm asks again for a red run without a red job: a re-run may have begun in between.
func (s *survey) confirm(ctx context.Context, repo string, r run) (forge.Result, error) {
	now, err := get(ctx, s.cache, under(repo, "/actions/runs/%d", r.ID), runOf)
	if err == nil && (now.Attempt != r.Attempt || now.Conclusion != r.Conclusion) {
		return forge.Undecided, nil
	}
	return forge.Red, optional(err)
}
