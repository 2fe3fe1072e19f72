package githubtest

import (
	"fmt"
	"time"
)

// Mergeable says whether a pull request can be merged. Its values are those of mergeable_state.
type Mergeable string

// The field mergeable is true, false and null for these.
const (
	Clean     Mergeable = "clean"
	Conflict  Mergeable = "dirty"
	Computing Mergeable = "unknown"
)

// Copilot is the login of Copilot's reviews. Their comments on lines have another one.
const Copilot = "copilot-pull-request-reviewer[bot]"

const pending = "PENDING"

// Pull is a pull request into main, or the base that it is given. While it is open, it follows its branch.
type Pull struct {
	Number int

	id                               int64
	repo, from                       *Repo
	head, base                       push
	mergeCommit                      string
	login, title                     string
	mergeable                        Mergeable
	created, updated, closed, merged time.Time
	draft, autoMerge, isInStack      bool
	requested                        []string // the logins whose review is requested
	reviews                          []*Review
	comments                         []*Comment
	events                           []event
}

// Review is a review. It gets its id when it is begun, so a later one can be submitted first.
type Review struct {
	ID int64

	pull                    *Pull
	login, state, body, sha string
	submitted               time.Time
}

// Comment is a comment on a pull request, or on a line as part of a review.
type Comment struct {
	ID int64

	pull              *Pull
	review            *Review
	thread            *Comment // the first comment, if this is a reply
	login, body, path string
	line              int
	created, updated  time.Time
}

// Pull opens a pull request for a branch of from, which is r or a fork of it.
func (r *Repo) Pull(from *Repo, branch, login string) *Pull {
	defer r.s.change()()
	p := &Pull{
		Number: len(r.pulls) + 1, id: r.s.newID(), repo: r, from: from, login: login, mergeable: Clean,
		head: from.mustHead(branch), base: r.mustHead(defaultBranch), created: r.s.now(), updated: r.s.now(),
		title: "Work on " + branch,
	}
	r.pulls, from.proposed = append(r.pulls, p), append(from.proposed, p)
	return p
}

// SetTitle renames the pull request.
func (p *Pull) SetTitle(title string) {
	defer p.update()()
	p.title = title
}

// update locks the server for a change that shows in updated_at.
func (p *Pull) update() (unlock func()) {
	unlock = p.repo.s.change()
	p.updated = p.repo.s.now()
	return unlock
}

// Run starts a run for the event pull_request, in the repository that has the pull request.
func (p *Pull) Run(workflow string, jobs ...string) *Run {
	defer p.repo.s.change()()
	return p.repo.newRun("pull_request", p.from, p.head, workflow, jobs)
}

// Scan starts the run of CodeQL's default setup, which names the pull request in place of its branch.
func (p *Pull) Scan(jobs ...string) *Run {
	defer p.repo.s.change()()
	head := p.head
	head.branch = fmt.Sprintf("refs/pull/%d/head", p.Number)
	return p.repo.newRun("dynamic", p.repo, head, "CodeQL", jobs)
}

// SetMergeable changes mergeable. Neither updated_at nor the list of pull requests shows that.
func (p *Pull) SetMergeable(m Mergeable) {
	defer p.repo.s.change()()
	p.mergeable = m
}

// Merge lets the repository's owner merge the pull request, which adds a commit to its base.
func (p *Pull) Merge() {
	defer p.update()()
	p.closed, p.merged, p.mergeable = p.updated, p.updated, Computing
	r := p.repo
	p.mergeCommit = r.move(p.base.branch, r.newCommit(r.heads[p.base.branch].after, p.login), r.owner())
}

// Close closes the pull request without merging it.
func (p *Pull) Close() {
	defer p.update()()
	p.closed = p.updated
}

// Reopen opens a closed pull request again.
func (p *Pull) Reopen() {
	defer p.update()()
	p.closed, p.head = time.Time{}, p.from.mustHead(p.head.branch)
}

// Comment adds a plain comment. The empty login is a deleted account.
func (p *Pull) Comment(login, body string) *Comment {
	defer p.update()()
	return p.add(Comment{login: login, body: body})
}

func (p *Pull) add(c Comment) *Comment {
	s := p.repo.s
	c.ID, c.pull, c.created, c.updated = s.newID(), p, s.now(), s.now()
	p.comments = append(p.comments, &c)
	return &c
}

// Review begins a review. Only its author sees it until it is submitted.
func (p *Pull) Review(login string) *Review {
	defer p.repo.s.change()()
	return p.newReview(login)
}

func (p *Pull) newReview(login string) *Review {
	v := &Review{ID: p.repo.s.newID(), pull: p, login: login, state: pending, sha: p.head.after}
	p.reviews = append(p.reviews, v)
	return v
}

func (v *Review) visible() bool { return v.state != pending || v.login == Login }

// Comment adds a comment on a line.
func (v *Review) Comment(path string, line int, body string) *Comment {
	defer v.pull.repo.s.change()()
	return v.pull.add(Comment{review: v, login: v.login, body: body, path: path, line: line})
}

// Submit publishes the review as APPROVED, CHANGES_REQUESTED or COMMENTED.
func (v *Review) Submit(state, body string) {
	defer v.pull.update()()
	v.state, v.body, v.submitted = state, body, v.pull.updated
	v.pull.requested = where(v.pull.requested, func(login string) bool { return login != v.login })
	for _, c := range v.pull.comments {
		if c.review == v {
			c.updated = v.submitted
		}
	}
}

// Dismiss changes the review's state to DISMISSED.
func (v *Review) Dismiss() {
	defer v.pull.update()()
	v.state = "DISMISSED"
}

// Reply answers a comment on a line. Like GitHub, it puts an empty review around the reply.
func (c *Comment) Reply(login, body string) *Comment {
	defer c.pull.update()()
	v := c.pull.newReview(login)
	v.state, v.submitted = "COMMENTED", c.pull.updated
	first := c
	if c.thread != nil {
		first = c.thread
	}
	return c.pull.add(Comment{review: v, thread: first, login: login, body: body, path: c.path, line: c.line})
}

// Edit replaces the comment's text.
func (c *Comment) Edit(body string) {
	defer c.pull.update()()
	c.body, c.updated = body, c.pull.updated
}

// Delete removes the comment.
func (c *Comment) Delete() {
	defer c.pull.update()()
	c.pull.comments = where(c.pull.comments, func(other *Comment) bool { return other != c })
}
