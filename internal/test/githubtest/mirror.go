package githubtest

// Mirror moves a branch to a commit that a test has pushed with real git.
func (r *Repo) Mirror(branch, sha, login string) {
	defer r.s.change()()
	parent, exists := r.heads[branch]
	if !exists {
		parent = r.heads[defaultBranch]
	}
	r.commits[sha] = commit{sha, parent.after, login, r.s.now()}
	r.move(branch, sha, login)
}
