package gitlabtest

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"time"
)

// Pipeline is a pipeline. Its status does not follow from its jobs, so a test sets both.
type Pipeline struct {
	Source, Status, User, YAMLErrors string

	server   *Server
	id       int
	sha, ref string
	updated  time.Time
	jobs     []Job
}

// Job is a job. With Child it is a trigger job, and with Description a status that another service has reported.
type Job struct {
	Name, Status, Reason, Description string
	AllowFailure                      bool
	Output                            string // of its script
	Child                             *Pipeline

	id int
}

// MergeRequest is a merge request into main.
type MergeRequest struct {
	Author, State, Obstacle    string // Obstacle is its detailed_merge_status
	Draft, AutoMerge, Conflict bool
	Reviewers                  map[string]string // the state of each
	HeadPipeline               *Pipeline         // the newest merged result, until another service reports to the branch

	server      *Server
	number      int
	branch      string
	pipelines   []*Pipeline
	discussions [][]object
	isDeleted   bool

	mergedHead, mergeCommit string
}

// Merge merges it, which adds a commit to main.
func (m *MergeRequest) Merge() {
	m.State, m.mergedHead, m.mergeCommit = "merged", m.server.branches[m.branch], m.server.Push("main")
}

// FastForward merges it without a merge commit, so that its head becomes that of main.
func (m *MergeRequest) FastForward() {
	m.State, m.mergedHead = "merged", m.server.branches[m.branch]
	m.server.Reset("main", m.mergedHead)
}

func (s *Server) nextID() int {
	s.lastID++
	return s.lastID
}

func (s *Server) commit(parents ...string) string {
	sha := fmt.Sprintf("%.20x", sha256.Sum256(fmt.Append(nil, s.nextID())))
	s.parents[sha] = slices.DeleteFunc(parents, func(parent string) bool { return parent == "" })
	s.commits = append(s.commits, sha)
	return sha
}

// Push adds a commit to a branch, and returns it.
func (s *Server) Push(branch string) string {
	s.branches[branch] = s.commit(s.branches[branch])
	return s.branches[branch]
}

// Head returns the commit of a branch.
func (s *Server) Head(branch string) string { return s.branches[branch] }

// Reset moves a branch to a commit, or creates it there.
func (s *Server) Reset(branch, commit string) { s.branches[branch] = commit }

// PushMergingPull does what somebody does who has committed on top of an older commit of a branch, and then runs git pull
// and git push. The head so far becomes the second parent.
func (s *Server) PushMergingPull(branch, older string) {
	s.branches[branch] = s.commit(s.commit(older), s.branches[branch])
}

// DeleteBranch deletes a branch.
func (s *Server) DeleteBranch(branch string) { delete(s.branches, branch) }

// Pipeline adds the pipeline of a push to the head of a branch. With the Source parent_pipeline, it can be a Job's Child.
func (s *Server) Pipeline(branch, status string, jobs ...Job) *Pipeline {
	p := &Pipeline{Source: "push", User: "me", server: s, id: s.nextID(), sha: s.branches[branch], ref: branch}
	s.pipelines = append(s.pipelines, p)
	p.Update(status, jobs...)
	return p
}

// Update sets the pipeline's status, and replaces the jobs that have the names of new ones, as a retry does.
func (p *Pipeline) Update(status string, jobs ...Job) {
	p.Status, p.updated = status, time.Now()
	for _, job := range jobs {
		job.id = p.server.nextID()
		p.jobs = append(slices.DeleteFunc(p.jobs, func(old Job) bool { return old.Name == job.Name }), job)
	}
}

// Open opens a merge request from a branch.
func (s *Server) Open(branch string) *MergeRequest {
	m := &MergeRequest{
		Author: "me", State: "opened", Obstacle: "mergeable", Reviewers: map[string]string{}, server: s, number: len(s.requests) + 7, branch: branch,
	}
	s.requests = append(s.requests, m)
	return m
}

// Delete deletes the merge request. Its number is not used again.
func (m *MergeRequest) Delete() { m.isDeleted = true }

// MergedResult adds a pipeline on a temporary merge of main and the head.
func (m *MergeRequest) MergedResult(status string, jobs ...Job) *Pipeline {
	s := m.server
	p := s.Pipeline(m.branch, status, jobs...)
	p.Source, p.ref, p.sha = "merge_request_event", fmt.Sprintf("refs/merge-requests/%d/merge", m.number), s.commit(s.branches["main"], p.sha)
	m.pipelines, m.HeadPipeline = append(m.pipelines, p), p
	return p
}

func (m *MergeRequest) note(author, body string) object {
	return object{"id": m.server.nextID(), "body": body, "author": m.server.user(author), "created_at": stamp(time.Now()), "system": false}
}

// Comment adds a note that stands alone.
func (m *MergeRequest) Comment(author, body string) {
	m.discussions = append(m.discussions, []object{m.note(author, body)})
}

// CommentOnLine begins a thread on the first line of a file, and returns a function that replies to it.
func (m *MergeRequest) CommentOnLine(author, file, body string) (reply func(author, body string)) {
	thread, position := len(m.discussions), object{"head_sha": m.server.branches[m.branch], "new_path": file, "old_path": file, "new_line": 1}
	m.discussions = append(m.discussions, nil)
	reply = func(author, body string) {
		note := m.note(author, body)
		note["type"], note["position"] = "DiffNote", position
		m.discussions[thread] = append(m.discussions[thread], note)
	}
	reply(author, body)
	return reply
}

// RequestReview asks somebody for a review.
func (m *MergeRequest) RequestReview(login string) {
	note := m.note(m.Author, "requested review from @"+login)
	note["system"], m.Reviewers[login] = true, "unreviewed"
	m.discussions = append(m.discussions, []object{note})
}

// Review approves the merge request, or requests changes.
func (m *MergeRequest) Review(author string, approves bool) {
	note, state := m.note(author, "requested changes"), "requested_changes"
	if approves {
		note["body"], state = "approved this merge request", "approved"
	}
	note["system"], m.Reviewers[author] = true, state
	m.discussions = append(m.discussions, []object{note})
}

// RevokeApproval takes an approval back.
func (m *MergeRequest) RevokeApproval(author string) {
	note := m.note(author, "unapproved this merge request")
	note["system"], m.Reviewers[author] = true, "unapproved"
	m.discussions = append(m.discussions, []object{note})
}

func stamp(at time.Time) string { return at.UTC().Format("2006-01-02T15:04:05.000Z") }
