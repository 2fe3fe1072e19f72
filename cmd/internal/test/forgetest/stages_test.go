package forgetest

import (
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/builds/github"
	"github.com/tundish-go/tundish/cmd/internal/builds/gitlab"
	"github.com/tundish-go/tundish/domain/forges"
	"github.com/tundish-go/tundish/internal/test/giteatest"
	"github.com/tundish-go/tundish/internal/test/githubtest"
	"github.com/tundish-go/tundish/internal/test/gitlabtest"
)

type gitHubStage struct {
	repo   *githubtest.Repo
	run    *githubtest.Run
	pull   *githubtest.Pull
	cloned string // the head of main when a colleague cloned it
}

func onGitHub(*testing.T, string) *place {
	server := githubtest.New(nil)
	s := &gitHubStage{repo: server.Repo("me/app")}
	s.repo.Associate(reviewer, "MEMBER")
	return &place{
		server: "github.com", repo: "me/app", token: githubtest.Token, entry: forges.Entry{API: "http://127.0.0.1"},
		open: github.OpenWith, transport: server, begin: on(s),
	}
}

func (s *gitHubStage) push() {
	s.repo.Push(branch, "me")
	s.run = s.repo.Run(branch, "CI", "test")
}

func (s *gitHubStage) pass()                      { s.run.End("success") }
func (s *gitHubStage) fail(output string)         { s.run.Job("test").Fail("Run tests", output) }
func (s *gitHubStage) cancel()                    { s.run.End("cancelled") }
func (s *gitHubStage) rerun()                     { s.run.Rerun() }
func (s *gitHubStage) deleteBranch()              { s.repo.DeleteBranch(branch) }
func (s *gitHubStage) open()                      { s.pull = s.repo.Pull(s.repo, branch, "me") }
func (s *gitHubStage) setDraft(isDraft bool)      { s.pull.SetDraft(isDraft) }
func (s *gitHubStage) requireApproval()           { s.pull.SetMergeable(githubtest.Blocked) }
func (s *gitHubStage) requestReview()             { s.pull.RequestReview(reviewer) }
func (s *gitHubStage) comment(login, body string) { s.pull.Comment(login, body) }
func (s *gitHubStage) merge()                     { s.pull.Merge() }
func (s *gitHubStage) moveMain()                  { s.repo.Push("main", reviewer) }
func (s *gitHubStage) buildMain()                 { s.run = s.repo.Run("main", "CI", "test") }
func (s *gitHubStage) cloneMain()                 { s.cloned = s.repo.Head("main") }
func (s *gitHubStage) pullAndPushMain()           { s.repo.PushMergingPull("main", s.cloned, reviewer) }
func (s *gitHubStage) forcePushMain()             { s.repo.Reset("main", s.cloned, reviewer); s.moveMain() }

func (s *gitHubStage) setConflict(hasConflict bool) {
	s.repo.Push("main", reviewer)
	s.pull.SetMergeable(map[bool]githubtest.Mergeable{true: githubtest.Conflict, false: githubtest.Clean}[hasConflict])
}

func (s *gitHubStage) requestChanges(body, onLine string) {
	review := s.pull.Review(reviewer)
	review.Comment("login.go", 1, onLine)
	review.Submit("CHANGES_REQUESTED", body)
}

func (s *gitHubStage) approve() {
	s.pull.Review(reviewer).Submit("APPROVED", "")
	s.pull.SetMergeable(githubtest.Clean)
}

type gitLabStage struct {
	server   *gitlabtest.Server
	pipeline *gitlabtest.Pipeline
	request  *gitlabtest.MergeRequest
	cloned   string // the head of main when a colleague cloned it
}

func onGitLab(*testing.T, string) *place {
	s := &gitLabStage{server: gitlabtest.New()}
	s.server.Roles["me"], s.server.Roles[reviewer] = 40, 30
	return &place{
		server: "gitlab.example", repo: gitlabtest.Project, token: gitlabtest.Token, entry: forges.Entry{Kind: forges.GitLab},
		open: gitlab.OpenWith, transport: s.server, begin: on(s),
	}
}

func (s *gitLabStage) push() {
	s.server.Push(branch)
	s.pipeline = s.server.Pipeline(branch, "running", gitlabtest.Job{Name: "test", Status: "running"})
}

func (s *gitLabStage) update(status, output string) {
	s.pipeline.Update(status, gitlabtest.Job{Name: "test", Status: status, Output: output})
}

func (s *gitLabStage) pass()                        { s.update("success", "") }
func (s *gitLabStage) fail(output string)           { s.update("failed", output) }
func (s *gitLabStage) cancel()                      { s.update("canceled", "") }
func (s *gitLabStage) rerun()                       { s.update("running", "") }
func (s *gitLabStage) deleteBranch()                { s.server.DeleteBranch(branch) }
func (s *gitLabStage) open()                        { s.request = s.server.Open(branch) }
func (s *gitLabStage) setDraft(isDraft bool)        { s.request.Draft = isDraft }
func (s *gitLabStage) setConflict(hasConflict bool) { s.request.Conflict = hasConflict }
func (s *gitLabStage) requireApproval()             { s.request.Obstacle = "not_approved" }
func (s *gitLabStage) requestReview()               { s.request.RequestReview(reviewer) }
func (s *gitLabStage) comment(login, body string)   { s.request.Comment(login, body) }
func (s *gitLabStage) merge()                       { s.request.Merge() }
func (s *gitLabStage) moveMain()                    { s.server.Push("main") }
func (s *gitLabStage) cloneMain()                   { s.cloned = s.server.Head("main") }
func (s *gitLabStage) pullAndPushMain()             { s.server.PushMergingPull("main", s.cloned) }
func (s *gitLabStage) forcePushMain()               { s.server.Reset("main", s.cloned); s.moveMain() }

func (s *gitLabStage) buildMain() {
	s.pipeline = s.server.Pipeline("main", "running", gitlabtest.Job{Name: "test", Status: "running"})
}

func (s *gitLabStage) requestChanges(body, onLine string) {
	s.request.CommentOnLine(reviewer, "login.go", onLine)
	s.request.Comment(reviewer, body)
	s.request.Review(reviewer, false)
}

func (s *gitLabStage) approve() {
	s.request.Review(reviewer, true)
	s.request.Obstacle = "mergeable"
}

// giteaStage is a repository on the real Gitea. Its test.sh runs a script outside the repository, so that a rerun
// can end differently.
type giteaStage struct {
	*giteatest.Repo
	t      *testing.T
	parent *giteatest.Repo // gets the pull request; it is Repo unless that is a fork
	pull   *giteatest.Pull
	clone  *giteatest.Clone
	script string
	head   string
	page   string // of the head's run
	pushes int

	awaitEnd func() // of a job that runs across steps
}

func (s *giteaStage) push() {
	s.pushes++
	s.head = s.Commit("me", branch, map[string]string{"login.go": fmt.Sprintln("// try", s.pushes)})
	s.page = s.AwaitJob(s.head, "pending")
	s.awaitTrialMerge()
}

func (s *giteaStage) protect(rule giteatest.Object) {
	s.parent.Protect(rule)
	s.awaitTrialMerge()
}

func (s *giteaStage) awaitTrialMerge() {
	if s.pull != nil {
		s.pull.AwaitMergeable(true)
	}
}

func (s *giteaStage) setScript(text string) {
	if err := os.WriteFile(s.script, []byte(text), 0o600); err != nil {
		s.t.Fatal(err)
	}
}

func (s *giteaStage) pass() {
	s.setScript("echo ok")
	s.RunJob()
	s.AwaitJob(s.head, "success")
}

func (s *giteaStage) fail(output string) {
	s.setScript("cat <<END\n" + output + "\nEND\nexit 1")
	s.RunJob()
	s.AwaitJob(s.head, "failure")
}

func (s *giteaStage) cancel() {
	s.setScript("sleep 100")
	wait := s.StartJob()
	s.AwaitRunner()
	s.Press(s.page, "cancel")
	wait()
	s.AwaitJob(s.head, "failure")
}

func (s *giteaStage) rerun() {
	s.Press(s.page, "rerun")
	s.AwaitJob(s.head, "pending")
}

func (s *giteaStage) open() {
	owner, _, _ := strings.Cut(s.Name, "/")
	s.pull = s.parent.Open(owner + ":" + branch)
}

func (s *giteaStage) setDraft(isDraft bool) {
	s.pull.Do("me", http.MethodPatch, "", giteatest.Object{"title": map[bool]string{true: "WIP: "}[isDraft] + "Login"}, nil)
}

func (s *giteaStage) setConflict(hasConflict bool) {
	text := map[bool]string{true: "// theirs\n", false: fmt.Sprintln("// try", s.pushes)}[hasConflict]
	s.parent.Commit(reviewer, "main", map[string]string{"login.go": text})
	s.pull.AwaitMergeable(!hasConflict)
}

func (s *giteaStage) requestReview() {
	s.pull.Do("me", http.MethodPost, "/requested_reviewers", giteatest.Object{"reviewers": []string{reviewer}}, nil)
}

func (s *giteaStage) requestChanges(body, onLine string) {
	s.pull.Review(reviewer, "REQUEST_CHANGES", body, onLine)
}

func (s *giteaStage) deleteBranch()              { s.Do("me", http.MethodDelete, "/branches/"+branch, nil, nil) }
func (s *giteaStage) requireApproval()           { s.protect(giteatest.Object{"required_approvals": 1}) }
func (s *giteaStage) approve()                   { s.pull.Review(reviewer, "APPROVED", "", "") }
func (s *giteaStage) comment(login, body string) { s.pull.Comment(login, body) }

func (s *giteaStage) merge() {
	s.pull.Do(reviewer, http.MethodPost, "/merge", giteatest.Object{"Do": "merge"}, nil)
	s.pull = nil
}

func (s *giteaStage) moveMain() {
	s.Commit(reviewer, "main", map[string]string{"base.go": "// after " + s.head})
	s.awaitTrialMerge()
}

func (s *giteaStage) buildMain() {
	s.head = s.Head("main")
	s.AwaitJob(s.head, "pending")
}

func (s *giteaStage) cloneMain() {
	s.clone = s.Clone(reviewer)
	s.clone.Git("commit", "--allow-empty", "--message", "Theirs")
}

func (s *giteaStage) pullAndPushMain() {
	s.clone.Git("pull", "--no-rebase", "--no-edit")
	s.clone.Push()
	s.awaitTrialMerge()
}

func (s *giteaStage) forcePushMain() {
	s.clone.Git("reset", "--hard", "HEAD^")
	s.clone.Push("--force")
	s.awaitTrialMerge()
}
