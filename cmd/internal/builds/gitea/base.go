package gitea

import (
	"context"
	"net/url"
)

// Parents implements builds.Forge.
func (c *Client) Parents(ctx context.Context, repo, newest string) (map[string]string, error) {
	commits, err := get[list[commit]](ctx, c, c.FirstPage(repoPath(repo, "/commits?sha=%s&%s", url.QueryEscape(newest), onlyParents)))
	parents := map[string]string{}
	for _, listed := range commits {
		if parents[listed.SHA] = ""; len(listed.Parents) > 0 {
			parents[listed.SHA] = listed.Parents[0].SHA
		}
	}
	return parents, err
}

// isDefault reports whether a branch of the repository, or of its parent, is not known to differ from the default branch.
func (poll *branchPoll) isDefault(repo, name string) bool {
	known := poll.repo.Default
	if repo != poll.repo.Name {
		known = poll.repo.Parent.Default
	}
	return known == name || known == ""
}
