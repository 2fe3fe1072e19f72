package builds

import (
	"strings"

	"github.com/tundish-go/tundish/internal/domain/forges"
	"github.com/tundish-go/tundish/internal/session"
	"github.com/tundish-go/tundish/internal/shell"
)

// mergeCommand returns the shell command that merges the open pull request of a branch, or "" if there
// is none. A sandboxed command could forge the summary, so the command
// names the pull request by its branch, which comes from a session's record (WATCH-11.2).
func mergeCommand(server forges.Server, summary BranchSummary, u session.Upstream) string {
	looksLikeNumber := strings.Trim(u.Branch, "#!0123456789") == ""
	if summary.Open.InParent || looksLikeNumber || strings.HasPrefix(u.Branch, "-") {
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
