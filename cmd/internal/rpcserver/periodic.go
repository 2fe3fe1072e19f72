package rpcserver

import (
	"context"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/rpc"
	"github.com/tundish-go/tundish/cmd/internal/service"
)

type listPeriodicInput struct {
	Queue string `json:"queue,omitempty"`
}

// listPeriodic lists the periodic jobs. They have no numbers, so they cannot be rows of list_scheduled (PY-7.7).
func (s *server) listPeriodic(ctx context.Context, c *rpc.Call, input listPeriodicInput) ([]app.PeriodicJob, error) {
	rows := []app.PeriodicJob{}
	err := s.WithService(ctx, c, func(svc *service.Service) error {
		jobs, err := svc.Inbox.ListPeriodic(ctx, input.Queue)
		if err != nil {
			return err
		}
		rows = append(rows, jobs...)
		return nil
	})
	return rows, err
}
