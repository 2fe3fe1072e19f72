package mcpserver

import (
	"context"

	"github.com/tundish-go/tundish/cmd/internal/service"
)

type setPausedInput struct {
	Subscription string `json:"subscription" jsonschema:"a subscription that leases its items"`
	Paused       bool   `json:"paused" jsonschema:"true to give out no more jobs, and false to resume"`
}

func (s *methodServer) setPaused(ctx context.Context, c *call, input setPausedInput) (none struct{}, _ error) {
	return none, s.withService(ctx, c, func(svc *service.Service) error { return svc.Inbox.SetPaused(ctx, input.Subscription, input.Paused) })
}
