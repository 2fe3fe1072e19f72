package agentcmd

import (
	"context"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/agent"
	"github.com/tundish-go/tundish/internal/cli"
	"github.com/tundish-go/tundish/internal/config"
	"github.com/tundish-go/tundish/internal/lib/address"
	"github.com/tundish-go/tundish/internal/lib/trouble"
	"github.com/tundish-go/tundish/internal/routes"
)

// Doctor is tundish doctor.
func Doctor(env *cli.Env) *cobra.Command {
	var restored bool
	cmd := cli.ReadOnly(&cobra.Command{
		Use:   "doctor [HOST]",
		Short: "Find out why mail does not arrive",
		Long: `Find out why mail does not arrive, and what to do about it.

doctor checks the configuration, database, disk and clock; stalled subscribers;
parked and dropped items; failing or slow expressions; user and project hooks;
and permissions or sandboxes that would block an agent's reply. Each line starts
with ok, note, wrong or unknown. With HOST, a missing hook for that host is an
error.

With PostgreSQL, it also checks the server and prints the SQL that grants others
access. After restoring such a database, run "tundish doctor --restored" once.
This prevents id reuse and parks prompts that may already have been sent.

If notifications are on, it sends a test.

Exits 1 if something is wrong. Items and positions do not change.`,
		Example: "  tundish doctor\n  tundish doctor codex\n  tundish doctor --json",
		Args:    cli.Operands("[HOST]"),
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]cobra.Completion, cobra.ShellCompDirective) {
			return agent.Configurable(), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			hosts := agent.Configurable()
			if len(args) > 0 {
				if _, err := findHost(args[0]); err != nil {
					return err
				}
				hosts = args
			}
			if _, database, err := env.Configuration(); restored && err == nil && !address.Is(database) {
				return cli.Usage("leave it out; tundish restore does this itself", "--restored is for a database on a server")
			}
			d := &diagnosis{env: env, restores: restored}
			d.inbox(cmd.Context())
			d.sessions()
			d.poller()
			d.notifications(cmd.Context())
			if err := d.hosts(cmd.Context(), hosts, len(args) > 0); err != nil {
				return err
			}
			return d.print()
		},
	})
	cmd.Flags().BoolVar(&restored, "restored", false, "prepare a PostgreSQL database for use after a restore")
	env.AddJSON(cmd)
	return cmd
}

// diagnosis has the findings of a doctor so far.
type diagnosis struct {
	env      *cli.Env
	findings []aboutFinding
	bindings []app.BindingStatus
	known    bool   // bindings are what is stored
	name     string // of the agent whose session this shell is in; empty for none
	restores bool   // --restored was given
	roles    []string
	stuck    []string // the sessions that mail cannot wake
}

// aboutFinding is a finding and what it is about.
type aboutFinding struct {
	About string `json:"about"`
	agent.Finding
}

type doctorJSON struct {
	Healthy  bool           `json:"healthy"`
	Findings []aboutFinding `json:"findings"`
	Roles    []string       `json:"roles,omitempty"` // SQL that makes roles for a database on a server
}

func (d *diagnosis) add(about string, state agent.State, what, remedy string) {
	d.findings = append(d.findings, aboutFinding{about, agent.Finding{State: state, What: what, Remedy: remedy}})
}

func (d *diagnosis) good(about, what string) { d.add(about, agent.Good, what, "") }

func (d *diagnosis) bad(about, what, remedy string) { d.add(about, agent.Bad, what, remedy) }

// allGood adds a good finding, unless one about the same was added after the first since
// findings.
func (d *diagnosis) allGood(since int, about, what string) {
	for _, f := range d.findings[since:] {
		if f.About == about {
			return
		}
	}
	d.good(about, what)
}

// print prints the findings. It returns an error if something is wrong.
func (d *diagnosis) print() error {
	healthy := !slices.ContainsFunc(d.findings, func(f aboutFinding) bool { return f.State == agent.Bad })
	if d.env.JSON {
		d.env.PrintJSON(doctorJSON{healthy, append([]aboutFinding{}, d.findings...), d.roles})
	} else {
		for _, f := range d.findings {
			printFinding(d.env, f.About, f.Finding)
		}
		if len(d.roles) > 0 {
			d.env.Print("\n-- SQL for a role that owns the database, and for one that can use it:\n%s;\n", strings.Join(d.roles, ";\n"))
		}
	}
	if healthy {
		return nil
	}
	return cli.Silent(&domain.Error{Code: domain.IO, Text: "something is wrong"})
}

// inbox checks the configuration, the database and the mail.
func (d *diagnosis) inbox(ctx context.Context) {
	settings, path, err := d.env.Configuration()
	if err == nil {
		err = routes.CheckConfig(settings.Outbox)
	}
	if err != nil {
		d.bad("config", err.Error(), "")
		return
	}
	d.good("config", "the configuration is valid; the database is "+address.Label(path))
	for _, err := range settings.Listen.Check() {
		d.bad("webhooks", err.Error(), "")
	}
	var warnings []trouble.Warning
	ctx = context.WithValue(ctx, trouble.HandlerKey{}, func(w trouble.Warning) { warnings = append(warnings, w) })
	since := len(d.findings)
	err = d.env.WithStore(ctx, path, nil, func(store cli.Store) error {
		return d.store(ctx, store, settings)
	})
	d.warned(warnings)
	if err != nil {
		d.failed(err)
		return
	}
	if !d.known || address.Is(path) {
		return
	}
	if runtime.GOOS != "windows" { // nothing checks the rights there
		d.allGood(since, "permissions", "only its owner, or the group that shares it, can use the database")
	}
	d.allGood(since, "file system", "the file system is suitable")
}

// store checks an open database.
func (d *diagnosis) store(ctx context.Context, store cli.Store, settings config.Config) error {
	in, err := d.env.Inbox(store, settings)
	if err != nil {
		return err
	}
	if server, ok := store.(cli.Server); ok {
		if !d.server(ctx, server) {
			return nil
		}
		if d.restores {
			if err := d.restored(ctx, server, in); err != nil {
				return err
			}
		}
	}
	if !d.database(ctx, store, in) {
		return nil
	}
	d.locks(ctx, store)
	if d.bindings, err = in.Status(ctx); err != nil {
		return err
	}
	d.known = true
	if err := d.clock(ctx, in); err != nil {
		return err
	}
	return d.mail(ctx, in, settings.Retention)
}
