package outboxcmd

import (
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/domain"
)

func list(env *cli.Env) *cobra.Command {
	cmd := cli.ReadOnly(&cobra.Command{
		Use:   "list [WORKSPACE [SESSION]]",
		Short: "List undelivered prompts",
		Long: `List undelivered prompts, oldest first. On a terminal, each row shows the last
eight characters of the prompt's id, which you can pass to show, retry and
dismiss. The cause of a problem is shown once per workspace.

When piped, each prompt is printed on one line, starting with its id, workspace,
session and status. These fields follow:

    attempts=     the number of failed sends
    due=          when the next attempt is due
    unknown=      1 if the last send may have arrived
    reason=       why the prompt is in error, parked or waiting for a turn
    blocked=      what else the prompt is waiting for
    prior_since=  when the receiver began deciding on an earlier attempt
    last_error=   the most recent error

--json also includes the prompt's text. For details about a single prompt, even
a delivered one, run "tundish outbox show ID".`,
		Example:           "  tundish outbox list\n  tundish outbox list web ses_1 --json",
		Args:              cli.Operands("[WORKSPACE]", "[SESSION]"),
		ValidArgsFunction: completeEntries(env, 2),
		RunE: func(cmd *cobra.Command, args []string) error {
			names := append(append([]string{}, args...), "", "")
			for i, name := range args {
				if name == "" {
					return cli.Usage("leave it out to list all", "the %s is empty", []string{"workspace", "session"}[i])
				}
			}
			return withExistingOutbox(cmd.Context(), env, func(box openedOutbox) error {
				if env.Tabular() {
					return printListScreen(cmd.Context(), env, box, names[0], names[1])
				}
				entries, err := box.List(cmd.Context(), names[0], names[1])
				if err != nil {
					return err
				}

				for _, e := range entries {
					if env.JSON {
						_ = env.PrintRaw([]byte(domain.Escape(domain.JSON(e)))) // a write error is reported when the output is flushed
					} else {
						env.Print("%s\n", entryLine(e, env.Clock.Now()))
					}
				}
				return nil
			})
		},
	})
	cmd.Flags().BoolVar(&env.JSON, "json", false, "print one JSON object per line, including the prompt's text")
	return cmd
}

// entryLine returns an entry as one line with tabs between its fields.
func entryLine(e outbox.Entry, now time.Time) string {
	unknown := 0
	if e.Unknown {
		unknown = 1
	}
	prior := ""
	if !e.PriorSince.IsZero() {
		prior = e.PriorSince.UTC().Format(time.RFC3339)
	}
	return fmt.Sprintf("%s\t%s\t%s\t%s\tattempts=%d\tdue=%s\tunknown=%d\treason=%s\tblocked=%s\tprior_since=%s\tlast_error=%s",
		domain.Escape(e.ID), domain.Escape(e.WorkspaceID), domain.Escape(e.SessionID), domain.Escape(e.Status), e.Attempts,
		dueIn(e, now), unknown, cli.Quoted(e.Reason), describeBlockers(e), prior, cli.Quoted(e.LastError))
}

// dueIn returns when an entry is due: "now", the time that is left, or "-" if it is not waiting.
func dueIn(e outbox.Entry, now time.Time) string {
	switch {
	case !e.Waits():
		return "-"
	case !e.NextAttemptAt.After(now):
		return "now"
	}
	return (e.NextAttemptAt.Sub(now) + time.Second - 1).Truncate(time.Second).String()
}

// describeBlockers returns what keeps an entry from being sent, or "" if nothing does.
func describeBlockers(e outbox.Entry) string {
	var blockers []string
	if e.WorkspaceParked {
		blockers = append(blockers, "workspace parked")
	}
	if e.BlockedBy != "" {
		blockers = append(blockers, "by "+domain.Escape(e.BlockedBy))
	}
	if e.BlockedByInFlight {
		flight := "in-flight for " + e.InFlightFor.Truncate(time.Second).String()
		if e.StaleLease {
			flight += " (stale)"
		}
		blockers = append(blockers, flight)
	}
	return strings.Join(blockers, ", ")
}
