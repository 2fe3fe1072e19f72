package githubtest

import (
	"fmt"
	"time"
)

// MergeQueue is the login that takes pull requests out of the merge queue.
const MergeQueue = "github-merge-queue[bot]"

type event struct {
	id          int64
	pull        *Pull
	name, login string
	created     time.Time
}

func (p *Pull) note(name, login string) {
	p.events = append(p.events, event{p.repo.s.newID(), p, name, login, p.repo.s.now()})
}

// Enqueue adds the pull request to the merge queue, which starts a run on a branch of its own.
// Like Dequeue it leaves updated_at alone, since GitHub does not promise to change that.
func (p *Pull) Enqueue(workflow string, jobs ...string) *Run {
	r := p.repo
	defer r.s.change()()
	p.note("added_to_merge_queue", p.login)
	base := r.mustHead(defaultBranch).after
	branch := fmt.Sprintf("gh-readonly-queue/%s/pr-%d-%s", defaultBranch, p.Number, base)
	r.move(branch, r.newCommit(base, p.login), MergeQueue)
	return r.newRun("merge_group", r, r.mustHead(branch), workflow, jobs)
}

// Dequeue takes the pull request out of the merge queue. GitHub does that for a merge too.
func (p *Pull) Dequeue(login string) {
	defer p.repo.s.change()()
	p.note("removed_from_merge_queue", login)
}

func (q request) event(e event) object {
	return node(e.id).and(object{
		"event": e.name, "actor": q.user(e.login), "created_at": timestamp(e.created), "url": q.url(e.pull.repo, "/issues/events/", e.id),
	}).fill(nil, "commit_id commit_url performed_via_github_app")
}
