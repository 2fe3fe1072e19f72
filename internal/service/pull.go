package service

import (
	"context"
	"io"
	"slices"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Pull is a pull for callers who take an empty answer for an empty queue. It goes on past
// the items that a filter skips, however many they are. It writes to w at most once (RPC-5).
func (s *Service) Pull(ctx context.Context, p app.Pull, w io.Writer) (app.Pulled, error) {
	ahead, err := s.Inbox.Watch(p)
	if err != nil {
		return app.Pulled{}, err
	}
	form, skipped := p.Form, false
	p.Form = func(plan inbox.Plan) ([]byte, error) {
		skipped = !slices.ContainsFunc(plan.Batches, func(b inbox.Batch) bool { return b.Printed })
		if skipped || form == nil {
			return plan.Output(), nil
		}
		return form(plan)
	}
	for {
		skipped = false
		pulled, err := s.Inbox.Pull(ctx, p, w)
		if err != nil || !skipped {
			return pulled, err
		}
		if pending, err := ahead.Look(ctx); err != nil || pending.Items == 0 && !pending.Partial {
			return pulled, err
		}
	}
}
