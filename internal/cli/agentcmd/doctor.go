package agentcmd

import (
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/cli"
	"github.com/tundish-go/tundish/internal/cli/admincmd"
	"github.com/tundish-go/tundish/internal/lib/humanize"
	"github.com/tundish-go/tundish/internal/setup"
	"github.com/tundish-go/tundish/internal/setup/doctor"
	"github.com/tundish-go/tundish/internal/setup/settings"
)

// Doctor returns the command tundish doctor.
func Doctor(env *cli.Env) *cobra.Command {
	var options doctor.Options
	cmd := cli.ReadOnly(&cobra.Command{
		Use:   "doctor [HOST]",
		Short: "Find out why mail does not arrive",
		Long: `Find out why mail does not arrive, and what to do about it.

doctor checks the configuration, database, disk and clock; stalled subscribers;
parked and dropped items; failing or slow expressions; the GitHub login and red
branches; user and project hooks; and permissions or sandboxes that would block
an agent's reply. Each line starts with ok, note, wrong or unknown. On a
terminal, problems come first. With HOST, a missing hook for that host is an
error.

With PostgreSQL, it also checks the server and prints the SQL that grants others
access. After restoring such a database, run "tundish doctor --restored" once.
This prevents id reuse and parks prompts that may already have been sent.

If notifications are on, it sends a test.

Exits 1 if something is wrong. Items and positions do not change.`,
		Example: "  tundish doctor\n  tundish doctor codex\n  tundish doctor --json",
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
			result, err := doctor.Run(cmd.Context(), doctorDeps(env), options)
			if err != nil {
				return err
			}
			return printDiagnosis(env, result)
		},
	})
	cmd.Flags().BoolVar(&options.Restored, "restored", false, "prepare a PostgreSQL database for use after a restore")
	env.AddJSON(cmd)
	return cmd
}

func doctorDeps(env *cli.Env) doctor.Deps {
	return doctor.Deps{
		Deps:            setupDeps(env),
		Now:             func() time.Time { return env.Clock.Now() }, // opening a server replaces the clock
		Place:           func() (settings.Place, error) { return env.Place(false) },
		Sandboxed:       env.ExplainSandbox,
		RemedyForDamage: func(line string) string { return admincmd.Remedy(env, line) },
	}
}

// printDiagnosis prints the findings. It returns an error if something is wrong.
func printDiagnosis(env *cli.Env, result doctor.Result) error {
	if env.JSON {
		env.PrintJSON(result)
	} else {
		findings := result.Findings
		if env.Tabular() {
			findings = result.ProblemsFirst()
		}
		for _, f := range findings {
			printFinding(env, f.About, f.Finding)
		}
		if env.Tabular() {
			env.Print("\n%s\n", summaryOf(findings))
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

// summaryOf returns a line that counts the findings. It is printed after them, so it stays visible
// on a terminal when the first findings have scrolled away.
func summaryOf(findings []doctor.Finding) string {
	count := map[settings.State]int64{}
	for _, f := range findings {
		count[f.State]++
	}
	text := humanize.Count(count[settings.Good], "check") + " passed."
	if wrong := count[settings.Bad]; wrong > 0 {
		return text + " " + humanize.Count(wrong, "problem") + ", listed first."
	}
	if notes := count[settings.Note] + count[settings.Unknown]; notes > 0 {
		return text + " " + humanize.Count(notes, "note") + ", listed first."
	}
	return text
}

// printFinding prints one line: the state, what was checked, and the remedy.
func printFinding(env *cli.Env, about string, f settings.Finding) {
	remedy := ""
	if f.Remedy != "" {
		remedy = "; " + f.Remedy
	}
	env.Print("%-7s %s: %s\n", f.State, about, domain.Escape(f.What+remedy))
}
