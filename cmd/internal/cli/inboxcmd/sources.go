package inboxcmd

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/adapters/config"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/session/sources"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/source"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// Sources returns the command tundish sources.
func Sources(env *cli.Env) *cobra.Command {
	return cli.ReadOnly(&cobra.Command{
		Use:   "sources",
		Short: "List the commands and timers that send mail to agents",
		Long: `List the sources defined in ~/.config/tundish/sources.yml. A source periodically
runs a command that lists things, such as issues or alerts, and sends the new
ones to an agent. A source that has no command is a timer. Sources run while
their recipient has an open session on this machine. For examples that you can
copy, see "tundish docs sources".

For each source, the output shows the recipient, the last run, the number of
events listed by the last successful run, any error or warning and, if the
source isn't running, the reason. The output format may change.

Exits with 2 if the file is invalid.`,
		Example: "  tundish sources\n  tundish sources run issues --dry-run",
		RunE: func(*cobra.Command, []string) error {
			if _, _, err := env.Configuration(); err != nil {
				return err
			}
			all, err := env.Sessions().Sources.List()
			if err == nil && len(all) == 0 {
				env.Note("there are no sources in %s; to add one, see tundish docs sources", config.SourcesFile)
			}
			printSources(env, all, time.Now().Unix())
			if at := slices.IndexFunc(all, func(s sources.Status) bool { return s.Error != "" }); at >= 0 {
				err = env.Flush() // the note belongs below the list
				env.Note("%s", sources.DryRunAdvice(all[at].Name))
			}
			return err
		},
	})
}

func printSources(env *cli.Env, all []sources.Status, now int64) {
	table := cli.Table{Head: []string{"SOURCE", "TO", "LAST RUN", "EVENTS", "STATE"}}
	for _, s := range all {
		lastRun := "never"
		if s.Began != 0 {
			lastRun = humanize.Span(max(0, now-s.Began)) + " ago"
		}
		row := []string{s.Name, s.To, lastRun, strconv.FormatInt(s.Listed, 10), stateOfSource(s, now)}

		var notes []string
		if s.Error != "" {
			notes = []string{humanize.Count(s.Failures, "failure") + ": " + s.Error}
		}
		if s.IsStopped() {
			notes = append(notes, source.ExplainCut(s.Name, s.CutLine)+"; "+source.CutRemedy)
		}
		if s.IsStalled {
			cause, remedy := service.ExplainStall(s)
			notes = append(notes, cause+"; "+remedy)
		}
		notes = append(notes, s.Warnings...)
		table.Rows, table.Notes = append(table.Rows, row), append(table.Notes, notes)
	}

	if env.Tabular() {
		env.PrintTable(table)
		return
	}
	for i, row := range table.Rows {
		env.Print("%s\n", strings.Join(append(row, table.Notes[i]...), "\t"))
	}
}

func stateOfSource(s sources.Status, now int64) string {
	switch {
	case s.IsRunning:
		return "running"
	case s.IsStopped(), s.IsStalled:
		return "does not run"
	case !s.Recipient.HasSession():
		return "waits for a session"
	case s.IsDue(now):
		return "due"
	case s.IsSlowed():
		return "slowed, due in " + humanize.Span(s.Due-now)
	}
	return "due in " + humanize.Span(s.Due-now)
}

// SourcesRun returns the command tundish sources run.
func SourcesRun(env *cli.Env) *cobra.Command {
	var isDry, onlyIfDue bool
	cmd := &cobra.Command{
		Use:   "run NAME",
		Short: "Run a source once",
		Long: `Run a source once, even if its recipient has no open session. If the run sends a
message, print the message's id. A timer fires only if it is due.

If the run fails, the command exits with 1 without sending anything or
forgetting any events it has already seen. --dry-run also shows the standard
error of the source's command, and warns you if different events have the same
id.`,
		Example: "  tundish sources run issues --dry-run\n  tundish sources run issues",
		Args:    cli.Operands("NAME"),
		ValidArgsFunction: func(_ *cobra.Command, args []string, _ string) (names []cobra.Completion, _ cobra.ShellCompDirective) {
			if schedule, err := env.Sessions().Sources.Schedule(); err == nil && len(args) == 0 {
				for _, runs := range schedule.Runs {
					names = append(names, runs.Name)
				}
			}
			return names, cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			runner, err := env.Sessions().Sources.Runner(args[0], env.Expressions())
			if err != nil {
				return err
			}
			for _, warning := range runner.Source.Warnings {
				env.Note("%s", warning)
			}
			ctx, stop := cli.UntilSignal(cmd.Context())
			defer stop()
			if isDry {
				return previewSource(ctx, env, runner)
			}
			if _, _, err := env.Configuration(); err != nil { // without it, the place of the records is unknown
				return err
			}
			id, err := runner.Run(ctx, env.WithInbox, onlyIfDue)
			if id != 0 { // the item is published, even if a later step failed
				env.Print("%d\n", id)
			}
			return err
		},
	}
	cmd.Flags().BoolVar(&isDry, "dry-run", false, "print the message as if every event were new, without storing anything")
	cmd.Flags().BoolVar(&onlyIfDue, "due", false, "do nothing unless a run is due, as for hooks and waiters")
	cmd.Flags().Lookup("due").Hidden = true
	return cmd
}

func previewSource(ctx context.Context, env *cli.Env, runner *sources.Runner) error {
	// The command's output is shown even after an error, which it may explain.
	preview, err := runner.Preview(ctx, env.Clock.Now().Unix())
	for i, line := range preview.Stderr {
		if i == 0 {
			env.Note("the command has printed this on standard error:")
		}
		env.Note("> %s", line)
	}
	if shadowed := preview.Shadowed; len(shadowed) > 0 {
		env.Note("different events share an id, such as %s, so %s would not be sent; choose an id that is unique to each event",
			domain.Shorten(shadowed[0].ID), humanize.Count(int64(len(shadowed)), "event"))
	}
	if preview.Text != "" {
		env.Print("%s\n", preview.Text)
	} else if err == nil {
		env.Note("the source %s lists nothing now", runner.Source.Name)
	}
	return err
}
