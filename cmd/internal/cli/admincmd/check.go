// Package admincmd holds the commands that maintain the database, print the guides, and generate
// files for packagers. Each command has a file of its own; backup.go is a short example.
package admincmd

import (
	"cmp"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/adapters/config/routes"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/trouble"
)

// Check returns the command tundish check.
func Check(env *cli.Env) *cobra.Command {
	cmd := cli.ReadOnly(&cobra.Command{
		Use:   "check",
		Short: "Check the configuration, subscriptions and database",
		Long: `Check the configuration, the database, and the stored subscription settings and
their expressions. The command prints ok, or lists the problems on standard
error and exits with 1. Like most commands, it first upgrades an SQLite file
that was created by an earlier release.

Warnings also go to standard error, but don't affect the exit code. You get a
warning for a duration without a unit, a missing database, or overly permissive
file modes (except on shared directories such as /tmp). For a health check, use
"tundish doctor", which fails if the database is missing.`,
		Example: "  tundish check\n  tundish check --json",
		Args:    cli.Operands(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			settings, path, err := env.Configuration()
			if err == nil {
				err = cmp.Or(routes.CheckConfig(settings.Outbox), routes.CheckCommands(settings.Outbox))
			}
			if err != nil {
				return err
			}
			warnings := []string{}
			warn := func(line string) {
				warnings = append(warnings, line)
				env.Warn(line)
			}
			for _, line := range settings.Warnings {
				warn(line)
			}
			for _, err := range settings.Listen.Check() {
				warn(err.Error())
			}
			return env.WithStore(cmd.Context(), path, func(w trouble.Warning) { warn(w.Line()) }, func(store cli.Store) error {
				in, err := env.Inbox(store, settings)
				if err != nil {
					return err
				}
				findings, err := in.Check(cmd.Context())
				if err != nil {
					return err
				}

				isAbsent := env.Absent(cmd.Context())
				if isAbsent { // the path may be mistyped
					warn(fmt.Sprintf("there is no database at %s yet; the first publish or subscribe creates it", cli.Label(path)))
				}
				if isAbsent && env.Tabular() {
					env.PrintParagraph("", "The configuration is valid. The database and its rules could not be checked.")
					return nil
				}
				return printFindings(env, findings, warnings)
			})
		},
	})
	env.AddJSON(cmd)
	return cmd
}

type checkJSON struct {
	OK       bool     `json:"ok"`
	Findings []string `json:"findings"`
	Warnings []string `json:"warnings"`
}

func printFindings(env *cli.Env, findings, warnings []string) error {
	switch {
	case env.JSON:
		env.PrintJSON(checkJSON{OK: len(findings) == 0, Findings: append([]string{}, findings...), Warnings: warnings})
	case len(findings) == 0:
		env.Print("ok\n")
	}
	if len(findings) == 0 {
		return nil
	}

	for _, finding := range findings {
		env.Note("%s", finding)
	}

	text := "problems found" // no count, because the last finding may stand for many
	if len(findings) == 1 {
		text = "1 problem found"
	}
	return &domain.Error{
		Code: domain.Corrupt, Text: text, Remedy: firstRemedy(env, findings),
	}
}
