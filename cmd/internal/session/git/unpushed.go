package git

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// Unpushed returns the newest commit that was made on a branch since its last push, or "". branch is its name on the
// server, and onServer has commits that are known to be there. canTell is false if the folder is a worktree without
// git's logs. It runs no program (SEE-9.3).
func Unpushed(folder, branch string, onServer ...string) (commit string, canTell bool) {
	worktree := Worktree(folder)
	repository, exists := RepositoryOf(worktree)
	if !exists || !isBranch(branch) {
		return "", true
	}
	history := HistoryOf(worktree)
	for _, e := range repository.remoteLogsOf(branch) {
		onServer = append(onServer, e.commit)
	}

	names := slices.Concat([]string{branch}, history.Branches())
	for _, local := range names[:min(len(names), 2*maxRecentBranches)] {
		if !isBranch(local) {
			continue
		}
		log := readLog(repository.path("logs", heads, local))
		// Under another name, it is the branch only if the commit was made there. One that is stacked on it has the commit too.
		pushed := slices.IndexFunc(log, func(e reflogEntry) bool {
			if local == branch {
				return slices.Contains(onServer, e.commit) || e.copiesRemote(branch)
			}
			return slices.Contains(onServer, e.commit) && e.isWork()
		})
		if pushed < 0 {
			continue
		}
		tip := log[0].commit
		wasReset := slices.ContainsFunc(log[pushed:], func(e reflogEntry) bool { return e.commit == tip })
		if wasReset || slices.Contains(onServer, tip) || !slices.ContainsFunc(log[:pushed], reflogEntry.isWork) {
			return "", true
		}
		return tip, true
	}
	return "", len(history.entries) > 0
}

// isWork reports whether an entry in the log of a branch gives it commits that did not exist before.
func (e reflogEntry) isWork() bool {
	return e.createsCommit() && !strings.HasPrefix(e.message, "branch: ") || strings.Contains(e.message, "(finish): ")
}

// copiesRemote reports whether an entry begins a branch as its namesake on a remote is. A clone logs nothing about
// the branches of its remote, so only this shows what the server had then.
func (e reflogEntry) copiesRemote(branch string) bool {
	source, isCreation := strings.CutPrefix(e.message, "branch: Created from ")
	return isCreation && strings.HasSuffix(source, "/"+branch) || strings.HasPrefix(e.message, "clone: ")
}

// remoteLogsOf returns what git has logged about the branches of one name on all remotes, the newest first for each.
func (r Repository) remoteLogsOf(branch string) (entries []reflogEntry) {
	for _, remote := range r.remotes() {
		entries = append(entries, readLog(r.path(remoteLogs, remote, branch))...)
	}
	return entries
}

// CommitsPushedTo returns the commits that were pushed to a branch after since, from any worktree of the repositories of some
// folders. The newest come first. It runs no program.
func CommitsPushedTo(folders []string, branch string, since time.Time) (commits []string) {
	var repositories []Repository
	var pushes []reflogEntry
	for _, folder := range folders {
		if repository, exists := RepositoryOf(Worktree(folder)); exists && isBranch(branch) && !slices.Contains(repositories, repository) {
			repositories, pushes = append(repositories, repository), append(pushes, repository.remoteLogsOf(branch)...)
		}
	}
	slices.SortStableFunc(pushes, func(a, b reflogEntry) int { return cmp.Compare(b.at.Earliest, a.at.Earliest) })
	for _, e := range pushes {
		if e.isPush() && e.at.Latest >= since.UnixMicro() {
			commits = append(commits, e.commit)
		}
	}
	return commits
}
