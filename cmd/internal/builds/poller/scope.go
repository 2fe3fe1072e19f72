package poller

import (
	"context"

	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/cmd/internal/session/git"
)

// branchesInScope returns the branches to poll now. They may contain duplicates.
func (p *poller) branchesInScope(ctx context.Context) []session.Upstream {
	if len(p.Only) > 0 {
		return p.Only
	}
	all := p.sessions.BranchesToPoll()
	if p.Folder == "" {
		return all
	}
	if here, err := git.UpstreamOf(ctx, p.Lookup, p.Folder); err == nil {
		all = append(all, here)
	}
	return append(all, git.PushedFrom(ctx, p.Lookup, p.Folder, p.PushedSince)...)
}
