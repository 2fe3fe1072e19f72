// Command tundish-net is tundish plus the parts that need the network: the outbox's worker, the MCP
// server, the webhook receiver, the poller, the web page and PostgreSQL. tundish replaces itself
// with this program for the commands that cmd/internal/wiring marks as Net, and whenever the database
// is on a server (decision 0019).
package main

import (
	"fmt"
	"os"

	"github.com/tundish-go/tundish/adapters/config/receivers"
	"github.com/tundish-go/tundish/adapters/postgres"
	"github.com/tundish-go/tundish/cmd/internal/builds/gitea"
	"github.com/tundish-go/tundish/cmd/internal/builds/github"
	"github.com/tundish-go/tundish/cmd/internal/builds/gitlab"
	"github.com/tundish-go/tundish/cmd/internal/builds/poller"
	"github.com/tundish-go/tundish/cmd/internal/builds/rest"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/mcpserver"
	"github.com/tundish-go/tundish/cmd/internal/netprogram"
	"github.com/tundish-go/tundish/cmd/internal/rpcserver"
	"github.com/tundish-go/tundish/cmd/internal/web"
	"github.com/tundish-go/tundish/cmd/internal/webhooks"
	"github.com/tundish-go/tundish/cmd/internal/wiring"
	"github.com/tundish-go/tundish/domain/forges"
)

func main() {
	program := wiring.Program()
	if err := netprogram.CheckCaller(program.Version); err != nil {
		fmt.Fprintln(os.Stderr, "tundish:", err)
		os.Exit(1)
	}
	program.Net = &netprogram.Parts{
		Receivers: receivers.New, Serve: mcpserver.Serve, ServeMethods: rpcserver.Serve, Listen: webhooks.Serve, Web: web.Serve,
		Metrics: web.ServeMetrics, Watch: poller.For(poller.Adapters{
			forges.GitHub: github.Open,
			forges.GitLab: gitlab.Open,
			forges.Gitea:  gitea.Open,
		}),
		AskAccount: rest.Account,
	}
	program.Driver.Server = openServer
	os.Exit(program.Run())
}

func openServer(address string, password func() string) (cli.Server, error) {
	store, err := postgres.OpenWithPassword(address, password)
	if err != nil {
		return nil, err
	}
	return store, nil
}
