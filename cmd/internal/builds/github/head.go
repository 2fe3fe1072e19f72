package github

import (
	"context"
	"net/http"

	gh "github.com/google/go-github/v93/github"

	"github.com/tundish-go/tundish/cmd/internal/builds/rest"
)

// Head returns the commit at the head of a branch, or "" if the token sees no such branch. It always
// asks, which is free while the answer stays the same.
func (c *Client) Head(ctx context.Context, repo, branch string) (head string, err error) {
	err = c.WithAccountFor(repo, func() (err error) {
		head, err = rest.Get(ctx, c.ProcessCache(), repoPath(repo, "/branches/%s", rest.EscapePath(branch)), func(b *gh.Branch) (string, bool) {
			return b.GetCommit().GetSHA(), true
		})
		return err
	})
	if rest.HasStatus(err, http.StatusNotFound) {
		return "", nil
	}
	return head, err
}
