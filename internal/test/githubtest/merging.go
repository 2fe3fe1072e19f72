package githubtest

import "slices"

// More values of mergeable_state. The field mergeable is true for them.
const (
	Blocked  Mergeable = "blocked"
	Behind   Mergeable = "behind"
	Unstable Mergeable = "unstable"
)

// SetDraft makes the pull request a draft, or ready for review.
func (p *Pull) SetDraft(draft bool) {
	defer p.update()()
	p.draft = draft
}

// SetAutoMerge sets whether the pull request is to merge by itself. The server never does that.
func (p *Pull) SetAutoMerge(enabled bool) {
	defer p.update()()
	p.autoMerge = enabled
}

// SetBase makes the pull request go into another branch.
func (p *Pull) SetBase(branch string) {
	defer p.update()()
	p.base = p.repo.mustHead(branch)
}

// SetStack makes the pull request a layer of one of GitHub's own stacks, which goes into main.
func (p *Pull) SetStack() {
	defer p.update()()
	p.isInStack = true
}

// UpdateBranch merges the base into the branch, as the button does, and returns the new head.
func (p *Pull) UpdateBranch(login string) string {
	defer p.update()()
	r := p.from
	update := r.commits[r.newCommit(p.head.after, login)]
	update.merged = p.repo.heads[p.base.branch].after
	r.commits[update.sha] = update
	return r.move(p.head.branch, update.sha, login)
}

// RequestReview asks somebody for a review. Submitting one ends the request.
func (p *Pull) RequestReview(login string) {
	defer p.update()()
	if !slices.Contains(p.requested, login) {
		p.requested = append(p.requested, login)
	}
}

// ForbidPushes leaves the user only read access to the repository.
func (r *Repo) ForbidPushes() {
	defer r.s.change()()
	r.isReadOnly = true
}

// mergingFields returns the fields of a pull request that this file's methods change.
func (q request) mergingFields(p *Pull) object {
	o := object{"draft": p.draft, "auto_merge": nil, "requested_reviewers": each(p.requested, q.user), "requested_teams": []object{}}
	if p.mergeCommit != "" {
		o["merge_commit_sha"] = p.mergeCommit
	}
	if p.isInStack {
		o["stack"] = object{"id": 1, "number": 1, "size": 2, "position": 2, "base": object{"ref": defaultBranch, "sha": p.repo.heads[defaultBranch].after}}
	}
	if p.autoMerge {
		o["auto_merge"] = object{"enabled_by": q.user(p.login), "merge_method": "merge", "commit_title": "", "commit_message": ""}
	}
	return o
}
