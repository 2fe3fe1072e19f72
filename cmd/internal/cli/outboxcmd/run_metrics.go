package outboxcmd

import (
	"context"

	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/netprogram"
)

// withMetrics runs work. If address is not empty, it serves the outbox's metrics there in the
// meantime.
func withMetrics(ctx context.Context, env *cli.Env, service *outbox.Service, address string, work func() error) error {
	if address == "" {
		return work()
	}
	private, err := env.PrivateFolder()
	if err != nil {
		return err
	}
	deps := netprogram.WebDeps{Listen: address, Private: private, Outbox: service, Now: env.Clock.Now}
	deps.Ready = func(at string) { env.Note("figures for Prometheus are at %s", at) }
	return env.Net.Metrics(ctx, deps, work)
}
