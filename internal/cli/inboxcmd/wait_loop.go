package inboxcmd

import (
	"context"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/internal/cli"
	"github.com/tundish-go/tundish/internal/service"
)

// Step says what happens after a look at the database.
type Step = app.Step

// The steps.
const (
	Rest = app.Rest
	Soon = app.Soon
	Done = app.Done
)

// runWakeLoop opens the database and waits as a [service.Waker].
func runWakeLoop(ctx context.Context, env *cli.Env, look func(in *app.Inbox, reopened bool) (Step, error)) error {
	return env.WithService(ctx, service.Waker, func(s *service.Service) error {
		return s.Wait(ctx, func(_ context.Context, fresh bool) (Step, error) { return look(s.Inbox, fresh) })
	})
}
