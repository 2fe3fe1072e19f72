package rpcserver

import (
	"context"

	"github.com/tundish-go/tundish/cmd/internal/rpc"
	"github.com/tundish-go/tundish/cmd/internal/service"
)

type setPausedInput struct {
	Subscription string `json:"subscription" jsonschema:"a subscription that leases its items"`
	Paused       bool   `json:"paused" jsonschema:"true to give out no more jobs, and false to resume"`
}

func (s *server) setPaused(ctx context.Context, c *rpc.Call, input setPausedInput) (none struct{}, _ error) {
	return none, s.WithService(ctx, c, func(svc *service.Service) error { return svc.Inbox.SetPaused(ctx, input.Subscription, input.Paused) })
}
