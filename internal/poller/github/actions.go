package github

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	gh "github.com/google/go-github/v93/github"

	"github.com/tundish-go/tundish/domain/forge"
)

// timeOutWords are in the annotation that tells a job that took too long from other cancelled ones.
const timeOutWords = "maximum execution time"

type run struct {
	ID, Workflow, Started int64
	Attempt               int
	Name, Event, URL      string
	Conclusion            string
	Actor, Branch         string
	From                  repository
}

func runOf(r *gh.WorkflowRun) (run, bool) {
	return run{
		ID: r.GetID(), Workflow: r.GetWorkflowID(), Started: unix(r.RunStartedAt), Attempt: r.GetRunAttempt(),
		Name: cmp.Or(r.GetName(), r.GetPath(), "workflow"), Event: r.GetEvent(), URL: r.GetHTMLURL(), Conclusion: r.GetConclusion(),
		Actor: r.GetActor().GetLogin(), Branch: r.GetHeadBranch(), From: identify(r.HeadRepository),
	}, r.ID != nil
}

func (r run) group() string { return fmt.Sprint("workflow ", r.Workflow, " ", r.Event) }

type job struct {
	ID                           int64
	Name                         string
	Conclusion, URL, Step        string `json:",omitempty"`
	CheckRun, StepStarted, Ended int64  `json:",omitempty"`
}

func jobOf(j *gh.WorkflowJob) (job, bool) {
	facts := job{ID: j.GetID(), Name: j.GetName(), Conclusion: j.GetConclusion()}
	if resultOf(facts.Conclusion) != forge.Red && facts.Conclusion != "cancelled" {
		return facts, j.ID != nil
	}
	checkRun, _ := strconv.ParseInt(path.Base(j.GetCheckRunURL()), 10, 64)
	facts.URL, facts.Ended, facts.CheckRun = j.GetHTMLURL(), unix(j.CompletedAt), cmp.Or(checkRun, facts.ID)
	for _, step := range j.Steps {
		if resultOf(step.GetConclusion()) == forge.Red || step.GetConclusion() == "cancelled" {
			facts.Step, facts.StepStarted = step.GetName(), unix(step.StartedAt)
			break
		}
	}
	return facts, j.ID != nil
}

// findRuns adds the newest run of each workflow and event. Other branches and forks can have
// runs of the same commit.
func (s *survey) findRuns(ctx context.Context, repo string) error {
	runs, err := list(ctx, s.cache, under(repo, "/actions/runs?head_sha=%s", url.QueryEscape(s.look.Head)), func(a *gh.WorkflowRuns) []*gh.WorkflowRun { return a.WorkflowRuns }, runOf)
	if err != nil && !hasStatus(err, http.StatusNotFound) { // a server can be without Actions
		return err
	}
	runs = slices.DeleteFunc(runs, func(r run) bool { return !s.repo.is(r.From) || r.Branch != "" && r.Branch != s.look.Branch })
	for _, r := range newest(runs, run.group, func(r run) int64 { return r.ID }) {
		if r.Event == "push" {
			s.look.Pusher = cmp.Or(r.Actor, s.look.Pusher)
		}
		whole := forge.Check{
			Group: r.group(), Attempt: fmt.Sprint(r.ID, r.Attempt), Unprompted: !slices.Contains([]string{"push", "pull_request", "pull_request_target", "workflow_run"}, r.Event),
			Result: resultOf(r.Conclusion), TimedOut: r.Conclusion == "timed_out", Name: r.Name, URL: r.URL,
			Command: fmt.Sprintf("gh run view %d --repo %s", r.ID, strings.TrimPrefix(s.host+"/"+repo, "github.com/")),
		}
		jobs, err := s.jobs(ctx, repo, r, whole)
		if err != nil {
			return err
		}
		switch {
		case whole.Result == forge.Red && slices.ContainsFunc(jobs, func(c forge.Check) bool { return c.Result == forge.Red }):
			whole.Result = forge.Undecided // its jobs speak for it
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
	if err == nil && now != r {
		return forge.Undecided, nil
	}
	return forge.Red, optional(err)
}

// jobs returns the jobs of a run that has not passed.
func (s *survey) jobs(ctx context.Context, repo string, r run, whole forge.Check) (checks []forge.Check, err error) {
	if whole.Result == forge.Green || whole.Result == forge.Skipped {
		return nil, nil
	}
	jobs, err := list(ctx, s.cache, under(repo, "/actions/runs/%d/jobs", r.ID), func(a *gh.Jobs) []*gh.WorkflowJob { return a.Jobs }, jobOf)
	if hasStatus(err, http.StatusNotFound) { // it was just deleted, which is no refusal
		return nil, s.unusable(under(repo, "/actions/runs"), "lists a run that does not exist")
	} else if err != nil {
		return nil, err
	}
	namesakes := map[string]int{}
	for _, j := range newest(jobs, func(j job) string { return strconv.FormatInt(j.ID, 10) }, func(j job) int64 { return j.ID }) {
		namesakes[j.Name]++
		c := forge.Check{
			Group: whole.Group, Key: fmt.Sprint(namesakes[j.Name], " ", j.Name), Attempt: strconv.FormatInt(j.ID, 10), Unprompted: whole.Unprompted,
			Copied: r.Attempt > 1 && j.Ended != 0 && j.Ended < r.Started, Result: resultOf(j.Conclusion), TimedOut: j.Conclusion == "timed_out",
			Name: r.Name + " / " + j.Name, Step: j.Step, URL: cmp.Or(j.URL, r.URL), Command: s.logCommand(repo, r, j),
			Cause: func(limit int) string { return s.cause(ctx, repo, j, limit) },
		}
		if j.Conclusion == "cancelled" {
			pages := s.cache
			if !s.within(j.Ended, 5*time.Minute) { // a matrix can have hundreds, and they no longer change
				pages = s.reusing(seldom)
			}
			notes, err := s.annotations(ctx, pages, repo, j.CheckRun)
			if err != nil {
				return nil, err
			}
			if strings.Contains(notes, timeOutWords) {
				c.Result, c.TimedOut = forge.Red, true
			}
		}
		checks = append(checks, c)
	}
	return checks, nil
}

// logCommand returns a command that prints a job's log. gh run view refuses until the whole
// run has ended.
func (s *survey) logCommand(repo string, r run, j job) string {
	if r.Conclusion != "" {
		return fmt.Sprintf("gh run view --job %d --repo %s --log", j.ID, strings.TrimPrefix(s.host+"/"+repo, "github.com/"))
	}
	command := "gh api " + under(repo, "/actions/jobs/%d/logs", j.ID)
	if s.host != "github.com" {
		command += " --hostname " + s.host
	}
	// A new gh prints a log with colours only with this flag, which an old one does not know.
	return command + " --allow-escape-sequences || " + command
}
