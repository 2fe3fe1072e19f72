package agentcmd

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/cmd/internal/builds"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/cli/admincmd"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/setup"
	"github.com/tundish-go/tundish/cmd/internal/setup/doctor"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/forges"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// Doctor returns the command tundish doctor.
func Doctor(env *cli.Env) *cobra.Command {
	var options doctor.Options
	var all bool
	cmd := cli.ReadOnly(&cobra.Command{
		Use:   "doctor [HOST]",
		Short: "Find out why mail isn't arriving",
		Long: `Find out why mail isn't arriving, and how to fix it.

doctor checks the configuration, database, disk and clock. It looks for stalled
subscribers, dead letters, dropped items, failing or slow expressions, and
branches with failing checks. It also checks your user and project hooks, and
any permissions or sandboxes that would block an agent's reply. If you specify
HOST, a missing hook for that host is an error.

It tests your login to each Git server in watch.hosts and, if notifications are
enabled, sends a test notification. With PostgreSQL, it also checks the database
server and prints the SQL that grants access to other users.

Each line starts with ok, note, wrong or unknown. On a terminal, problems are
listed first, and the checks that passed are summarized in one line.

If you restored the database with another tool, run "tundish doctor --restored"
once. This prevents ids from being reused and pauses prompts that may already
have been sent.

Exits with 1 if something is wrong. doctor doesn't change items or read
positions.`,
		Example: "  tundish doctor\n  tundish doctor codex --all\n  tundish doctor --json",
		Args:    cli.Operands("[HOST]"),
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]cobra.Completion, cobra.ShellCompDirective) {
			return settings.Names(), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				options.Host = args[0]
				// Reject an empty name here, because Run would take it for all hosts.
				if _, err := setup.FindHost(options.Host); err != nil {
					return err
				}
			}
			if configuration, _, _ := env.Configuration(); len(configuration.Watch.Hosts) > 0 { // their logins are tried
				if hasRun, err := env.PreferNet(); hasRun {
					return err
				}
			}
			result, err := doctor.Run(cmd.Context(), doctorDeps(env), options)
			if err != nil {
				return err
			}
			return printDiagnosis(env, result, all)
		},
	})
	cmd.Flags().BoolVar(&all, "all", false, "on a terminal, also list the checks that passed")
	cmd.Flags().BoolVar(&options.Restored, "restored", false, "prepare a database that was restored with another tool")
	env.AddJSON(cmd)
	return cmd
}

func doctorDeps(env *cli.Env) doctor.Deps {
	deps := doctor.Deps{
		Deps:            setupDeps(env),
		Now:             func() time.Time { return env.Clock.Now() }, // opening a server replaces the clock
		Place:           func() (settings.Place, error) { return env.Place(false) },
		Sandboxed:       env.ExplainSandbox,
		RemedyForDamage: func(line string) string { return admincmd.Remedy(env, line) },
	}
	if env.Net != nil {
		deps.AskAccount = func(ctx context.Context, server forges.Server) (string, error) {
			return env.Net.AskAccount(ctx, server, builds.Process{Version: env.Version, Getenv: env.Getenv, Lookup: env.Lookup, Now: time.Now, Note: env.Note})
		}
	}
	return deps
}

// printDiagnosis prints the findings. On a terminal it leaves out those that are ok, unless all is true. It
// returns an error if something is wrong.
func printDiagnosis(env *cli.Env, result doctor.Result, all bool) error {
	if env.JSON {
		env.PrintJSON(result)
	} else {
		if env.Tabular() {
			printWithSummary(env, result, all)
		} else {
			for _, f := range result.Findings {
				printFinding(env, f.About, f.Finding)
			}
		}
		if len(result.Roles) > 0 {
			env.Print("\n-- SQL for a role that owns the database, and for one that can use it:\n%s;\n", strings.Join(result.Roles, ";\n"))
		}
	}

	if result.Healthy {
		return nil
	}
	return cli.Silent(&domain.Error{Code: domain.IO, Text: "something is wrong"})
}

// printWithSummary prints the findings for a terminal, and then a line that counts them.
func printWithSummary(env *cli.Env, result doctor.Result, all bool) {
	count, gap := map[settings.State]int64{}, ""
	for _, f := range result.ProblemsFirst() {
		count[f.State]++
		if all || f.State != settings.Good {
			printFinding(env, subjectOnScreen(f.About), f.Finding)
			gap = "\n"
		}
	}

	summary := humanize.Count(count[settings.Good], "check") + " passed"
	if !all && count[settings.Good] > 0 {
		summary += " (--all lists them)"
	}
	if wrong := count[settings.Bad]; wrong > 0 {
		summary += ". " + humanize.Count(wrong, "problem") + ", listed first"
	} else if notes := count[settings.Note] + count[settings.Unknown]; notes > 0 {
		summary += ". " + humanize.Count(notes, "note") + ", listed first"
	}

	if result.IsDatabaseHealthy() {
		gap += "The database is healthy.\n"
	}
	env.Print("%s%s.\n", gap, summary)
}

// subjectOnScreen returns a finding's subject in the words of all other screens. Pipes and JSON keep its name.
func subjectOnScreen(about string) string {
	if about == service.AboutDeadLetters {
		return "dead letters"
	}
	return about
}

// printFinding prints the state, what was checked, and the remedy. Outside a terminal, that is one line.
func printFinding(env *cli.Env, about string, f settings.Finding) {
	remedy := ""
	if f.Remedy != "" {
		remedy = "; " + f.Remedy
	}
	state := fmt.Sprintf("%-7s ", f.State)
	env.Print("%s", env.ScreenSize().WrapAdvice(state, strings.Repeat(" ", len(state)), about+": "+domain.Escape(f.What+remedy)))
}
