package poller

import (
	"context"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/forge"
	rules "github.com/tundish-go/tundish/internal/domain/session"
	"github.com/tundish-go/tundish/internal/service"
	"github.com/tundish-go/tundish/internal/session"
)

// confirmPush asks a server for the head of a branch that a session claims to have pushed. Nothing
// of the answer is stored or mailed (WATCH-3.6).
func (p *poller) confirmPush(ctx context.Context, branch session.Upstream) (confirmation rules.Confirmation) {
	host := p.resolveHost(ctx, branch.Host)
	if !p.isConfiguredHost(host) {
		return rules.Confirmation{Unwatched: true}
	}
	_ = p.withSource(ctx, host, func(src source) error { // the polls that follow report a fault of the database
		head, err := src.Head(ctx, branch.Repo, branch.Branch)
		confirmation = rules.Confirmation{Answered: err == nil, Head: head}
		if domain.CodeOf(err) == domain.Denied {
			return p.reportRefusal(ctx, session.Upstream{Host: host, Repo: branch.Repo, Branch: branch.Branch}, err)
		}
		return nil
	})
	return confirmation
}

// reportRefusal raises the alert of a watched branch for one that can't be confirmed, as without a
// login. Otherwise nothing would say why its session gets no news.
func (p *poller) reportRefusal(ctx context.Context, branch session.Upstream, cause error) error {
	storedAlert, err := load[alert](ctx, p, service.WatchAlerts+service.WatchName(branch)+" "+p.User)
	if err != nil {
		return err
	}
	defer delete(p.backoffs, branch) // once it is confirmed, it is polled at once
	look := forge.Look{Repo: branch.Repo, Branch: branch.Branch, Time: p.Now().Unix(), URL: "https://" + branch.Host + "/" + branch.Repo}
	return p.recordFailedPoll(ctx, branch, look, storedAlert, cause)
}
