package poller

import (
	"context"

	rules "github.com/tundish-go/tundish/internal/domain/session"
	"github.com/tundish-go/tundish/internal/session"
)

// askForHead asks a server for the head of a branch that a session claims to have pushed. Nothing
// of the answer is stored or mailed (WATCH-3.6).
func (p *poller) askForHead(ctx context.Context, branch session.Upstream) (answer rules.Confirmation) {
	host := p.resolve(ctx, branch.Host)
	if !p.named(host) {
		return rules.Confirmation{Unwatched: true}
	}
	_ = p.withSource(ctx, host, func(src source) error { // the polls that follow report a fault of the database
		head, err := src.Head(ctx, branch.Repo, branch.Branch)
		answer = rules.Confirmation{Answered: err == nil, Head: head}
		return nil
	})
	return answer
}
