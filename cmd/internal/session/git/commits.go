package git

import (
	"slices"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/domain/session"
)

// maxRecentBranches limits the logs that History.LastCommits reads.
const maxRecentBranches = 4

// LastCommits calls LastCommitOn for the branches that the worktree has had checked out last.
func (h History) LastCommits(work session.Work) (commits []session.Commit) {
	var tried []string
	for _, branch := range h.Branches() {
		if slices.Contains(tried, branch) || len(tried) == maxRecentBranches {
			continue
		}
		tried = append(tried, branch)
		if commit, ok := h.LastCommitOn(branch, work); ok {
			commits = append(commits, commit)
		}
	}
	return commits
}

// LastCommitOn returns the last commit that was made on a branch while a conversation was working in
// the worktree. The logs of both the worktree and the branch must have it. So a forged worktree
// cannot claim a branch of a repository that its author cannot read.
func (h History) LastCommitOn(branch string, work session.Work) (_ session.Commit, ok bool) {
	if !isBranch(branch) {
		return session.Commit{}, false
	}

	for _, e := range readLog(Repository(commonFolder(h.worktree)).path("logs", heads, branch)) {
		if !e.createsCommit() || strings.HasPrefix(e.message, "branch: ") {
			continue
		}

		made := h.Sighting(e.commit).Made
		if made == (session.Moment{}) {
			continue
		}
		if e.at.Latest-e.at.Earliest < made.Latest-made.Earliest { // the last entry of a log has the more exact time
			made = e.at
		}

		if work.WasIn(h.worktree, made) {
			return session.Commit{Repository: MainWorktree(h.worktree), Branch: branch, ID: e.commit, At: made}, true
		}
	}
	return session.Commit{}, false
}
