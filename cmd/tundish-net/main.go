// Command tundish-net is tundish with what runs long or needs the network: the worker of
// the outbox, the MCP server, the receiver of webhooks, and databases on a server. tundish
// becomes it for the commands that the list in internal/wiring marks, and for the address
// of a server (decision 0019).
package main

import (
	"fmt"
	"os"

	"github.com/tundish-go/tundish/adapters/postgres"
	"github.com/tundish-go/tundish/internal/cli"
	"github.com/tundish-go/tundish/internal/mcpserver"
	"github.com/tundish-go/tundish/internal/netprogram"
	"github.com/tundish-go/tundish/internal/poller"
	"github.com/tundish-go/tundish/internal/receivers"
	"github.com/tundish-go/tundish/internal/web"
	"github.com/tundish-go/tundish/internal/webhooks"
	"github.com/tundish-go/tundish/internal/wiring"
)

func main() {
	program := wiring.Program()
	if err := netprogram.CheckCaller(program.Version); err != nil {
		fmt.Fprintln(os.Stderr, "tundish:", err)
		os.Exit(1)
	}
	program.Net = &netprogram.Parts{
		Receivers: receivers.New, Serve: mcpserver.Serve, ServeMethods: mcpserver.ServeMethods, Listen: webhooks.Serve, Web: web.Serve,
		Metrics: web.ServeMetrics, Watch: poller.Watch,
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
