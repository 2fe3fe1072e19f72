package agentcmd

import (
	"cmp"
	"context"
	"os/signal"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/agent"
	"github.com/tundish-go/tundish/internal/cli"
	"github.com/tundish-go/tundish/internal/netprogram"
	"github.com/tundish-go/tundish/internal/stdio"
)

// mcpMaxBytes is the default limit of a pull. Hosts do not cut a text of this size.
const mcpMaxBytes = 9000

// MCP is tundish mcp.
func MCP(env *cli.Env) *cobra.Command {
	var as, maxBytes, plugin string
	cmd := &cobra.Command{
		Use:   "mcp [--as WHO]",
		Short: "Serve the inbox as tools to an agent's host (MCP)",
		Long: `Serve the inbox as tools to an agent's host.

The host starts this program, and speaks the Model Context Protocol with it on
standard input and output. The tools are publish, pull, ack, nack, list, show,
subscribe, status, send, reply and agents. With --as, they work for WHO only.
Without it, each call names its subscriber. A pull counts as delivered after its
whole answer was written. The program stops at the end of standard input, or at
SIGTERM or SIGINT.`,
		Example: `  claude mcp add tundish -- tundish mcp --as reviewer
  tundish mcp --as reviewer --max-bytes 4096`,
		Args: cli.Operands(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			deps := netprogram.ServerDeps{Subscriber: as}
			if host, ok := agent.Find(plugin); ok && as == "" { // the name of the hooks, so that answers come back
				deps.Subscriber = cmp.Or(env.Served(host), host.Name)
			}
			if cmd.Flags().Changed("as") {
				if err := inbox.CheckSubscriber(as); err != nil {
					return err
				}
			}
			limit, err := cli.Number("max-bytes", maxBytes, inbox.MinMaxBytes)
			if err != nil {
				return err
			}
			deps.MaxBytes = int(min(limit, 1<<30))
			return serve(cmd.Context(), env, deps, "a host that speaks the Model Context Protocol", env.Net.Serve)
		},
	}
	cmd.Flags().StringVar(&as, "as", "", "serve only the subscriber `WHO`")
	cmd.Flags().StringVar(&maxBytes, "max-bytes", strconv.Itoa(mcpMaxBytes), "a pull returns at most `N` bytes, unless the call says otherwise; 400 or more")
	cmd.Flags().StringVar(&plugin, "plugin", "", "serve the agent of the plugin of `HOST`")
	cmd.Flags().StringVar(&plugin, "auto", "", "serve only the session of `HOST` that makes the call")
	cmd.Flags().Lookup("plugin").Hidden = true
	return cmd
}

// serve answers calls until the input ends or a signal comes. caller names the other side
// for a person who starts the command in a terminal.
func serve(
	ctx context.Context, env *cli.Env, deps netprogram.ServerDeps, caller string, answer func(context.Context, netprogram.ServerDeps) error,
) error {
	if env.Output != stdio.Open {
		return &domain.Error{Code: domain.Output, Text: "standard output is closed", Remedy: "let a host start the server; see tundish mcp --help"}
	}
	settings, path, err := env.Configuration()
	if err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(ctx, cli.EndSignals()...)
	defer stop()
	env.NoteTyping("waiting for " + caller + "; end it with Ctrl-D")
	deps.Version, deps.Input, deps.Output, deps.Note = env.Version, env.Stdin, env.Out, env.Note
	deps.Now = func() time.Time { return env.Clock.Now() } // a server replaces the clock
	deps.Database, deps.Askers = env.Local(path), askers(path)
	kept := &openStore{}
	kept.open = func(ctx context.Context) (err error) {
		if kept.store, err = env.Open(context.WithoutCancel(ctx), path, env.Warn); err != nil {
			return err
		}
		kept.inbox, err = env.Inbox(kept.store, settings)
		return err
	}
	defer func() {
		if left := kept.leave(); left != nil {
			env.Note("the database could not be closed cleanly: %v", left)
		}
	}()
	deps.Inbox = kept.work
	return answer(ctx, deps)
}

// openStore keeps a store open between calls.
type openStore struct {
	open  func(context.Context) error // sets store and inbox
	store cli.Store
	inbox *app.Inbox
}

// work calls do with the inbox. The first call opens the store.
func (c *openStore) work(ctx context.Context, do func(*app.Inbox) error) error {
	if c.store == nil {
		if err := c.open(ctx); err != nil {
			c.store = nil
			return err
		}
	}
	return do(c.inbox)
}

func (c *openStore) leave() error {
	if c.store == nil {
		return nil
	}
	return c.store.Leave()
}
