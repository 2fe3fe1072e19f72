package agentcmd

import (
	"context"
	"os/exec"
	"runtime"
	"time"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/cli/outboxcmd"
	"github.com/tundish-go/tundish/cmd/internal/netprogram"
	"github.com/tundish-go/tundish/cmd/internal/service"
)

// Web returns the command tundish web.
func Web(env *cli.Env) *cobra.Command {
	var open bool
	deps := netprogram.WebDeps{}
	cmd := &cobra.Command{
		Use:   "web [--listen ADDRESS] [--as ME] [--read-only] [--open]",
		Short: "Monitor and reply to your agents in a web dashboard",
		Long: `Serve a dashboard where you can monitor your agents and reply to them. It
updates live and starts with whatever needs your attention: messages, dead
letters, and prompts that may not have arrived.

The command prints a sign-in link and runs until it is interrupted. Each link
signs in one browser for 30 days. If the server is already running, the command
prints a new link and exits.

The server listens only on loopback addresses. For remote access with ssh -L,
see "tundish docs web". For Prometheus metrics, see "tundish docs monitoring".

You read and reply as ME, which defaults to TUNDISH_AS, then your login name.`,
		Example: `  tundish web --open
  tundish web --listen 127.0.0.1:8080 --as ann --read-only`,
		Args: cli.Operands(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if deps.Person = cli.Person(deps.Person); deps.Person == "" {
				return cli.Missing(cmd, "--as ME")
			}
			deps.Ready = func(address string) {
				env.Print("%s\n", address)
				_ = env.Flush() // the page works even if nobody reads this, as under a service manager
				if open {
					openBrowser(context.WithoutCancel(cmd.Context()), env, address)
				}
			}
			return serveWeb(cmd.Context(), env, deps)
		},
	}
	cmd.Flags().StringVar(&deps.Listen, "listen", "127.0.0.1:7717", "serve the dashboard on this loopback `ADDRESS`")
	cmd.Flags().StringVar(&deps.Person, "as", "", "read and answer mail as `ME`")
	cmd.Flags().BoolVar(&deps.ReadOnly, "read-only", false, "show everything, but don't allow changes")
	cmd.Flags().BoolVar(&open, "open", false, "open the dashboard in your browser")
	return cmd
}

// serveWeb serves the page until a signal arrives. It keeps the database open all that time.
func serveWeb(ctx context.Context, env *cli.Env, deps netprogram.WebDeps) error {
	settings, path, err := env.Configuration()
	if err != nil {
		return err
	}
	if deps.Private, err = env.PrivateFolder(); err != nil {
		return err
	}

	ctx, stop := cli.UntilSignal(ctx)
	defer stop()
	return env.WithService(ctx, service.Server, func(s *service.Service) error {
		if deps.Outbox, err = outboxcmd.Service(env, s.Store(), settings); err != nil {
			return err
		}

		deps.Version, deps.Database, deps.Command = env.Version, cli.Label(path), env.CommandLine
		deps.Service, deps.Home, deps.Note = s, env.Getenv("HOME"), env.Note
		if !deps.ReadOnly {
			deps.StartLook = env.StartLook
		}
		deps.Now = func() time.Time {
			if now := env.Clock.Now(); !now.IsZero() {
				return now.Local()
			}
			return time.Now() // the database server's time is not known yet
		}

		return env.Net.Web(ctx, deps)
	})
}

// openBrowser opens an address in the user's browser, or prints a note if it cannot.
func openBrowser(ctx context.Context, env *cli.Env, address string) {
	program, args := "xdg-open", []string{address}
	switch {
	case runtime.GOOS == "darwin":
		program = "open"
	case runtime.GOOS == "windows":
		program, args = "rundll32", []string{"url.dll,FileProtocolHandler", address}
	case env.Getenv("DISPLAY") == "" && env.Getenv("WAYLAND_DISPLAY") == "":
		env.Note("there is no display here; open the address yourself")
		return
	}
	if err := exec.CommandContext(ctx, program, args...).Start(); err != nil {
		env.Note("no browser could be opened: %v", err)
	}
}
