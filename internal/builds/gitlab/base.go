package gitlab

import (
	"context"
	"net/url"

	"github.com/tundish-go/tundish/internal/domain/verdict"
)

// Parents implements builds.Forge.
func (c *Client) Parents(ctx context.Context, repo, id string) (map[string]string, error) {
	found, err := get[commit](ctx, c.Uncached(), "projects/"+url.PathEscape(c.Server.Repository(repo))+"/repository/commits/"+url.PathEscape(id))
	if err != nil {
		return nil, err
	}
	return map[string]string{id: append(found.Parents, "")[0]}, nil
}

// definitionOf returns verdict.CheckDetails.Definition. The jobs of a merge request have their counterparts in the
// pipeline of its base.
func definitionOf(id verdict.CheckID) string {
	if id.Group == requestGroup {
		id.Group = branchGroup
	}
	return id.Group + "\n" + id.Key
}
