package builds

import (
	"slices"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/domain/waiting"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/cmd/internal/session/git"
	"github.com/tundish-go/tundish/cmd/internal/shell"
	"github.com/tundish-go/tundish/domain/forges"
)

// mergeCommand returns the shell command that merges the open pull request of a branch, or "" if there
// is none. A sandboxed command could forge the summary, so the command
// names the pull request by its branch, which comes from a session's record (WATCH-11.2).
func mergeCommand(server forges.Server, summary BranchSummary, u session.Upstream) string {
	looksLikeNumber := strings.Trim(u.Branch, "#!0123456789") == ""
	if summary.Open.InParent || summary.Open.IsInStack || looksLikeNumber || strings.HasPrefix(u.Branch, "-") {
		return ""
	}
	repo, login := server.Name+"/"+u.Repo, server.Fill("{login}")
	if summary.Open.LoginOmitsPort {
		login = server.Name
	}
	return strings.NewReplacer(
		"{branch}", shell.Quote(u.Branch),
		"{repo}", shell.Quote(strings.TrimPrefix(repo, forges.PublicGitHub+"/")),
		"{url}", shell.Quote("https://"+login+"/"+u.Repo),
	).Replace(server.MergeCommand)
}

// LocalFacts returns what the worktree in a folder says about a branch. onServer has commits of it that need no push.
func LocalFacts(folder, branch string, onServer ...string) waiting.Local {
	if folder == "" || !folderExists(folder) { // a folder above it may be another worktree
		return waiting.Local{}
	}
	commit, canTell := git.Unpushed(folder, branch, onServer...)
	return waiting.Local{Unpushed: commit, IsUnread: !canTell}
}

// readLocal returns what this machine knows of a branch that may be offered for a merge.
func readLocal(branch WatchedBranch, open []*session.Record, observe func(*session.Record) session.Availability) waiting.Local {
	pushed, _ := branch.LastPush()
	local := LocalFacts(branch.Folder(), branch.Branch, branch.Head, pushed)
	isCoworker := func(s *session.Record) bool {
		return (branch.Session == nil || s.Key != branch.Session.Key) && branch.Same(s.Upstream) && observe(s).IsBusy
	}
	if i := slices.IndexFunc(open, isCoworker); i >= 0 {
		local.Coworker = open[i].Name
	}
	return local
}
