package outboxcmd

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

func list(env *cli.Env) *cobra.Command {
	cmd := cli.ReadOnly(&cobra.Command{
		Use:   "list [WORKSPACE [SESSION]]",
		Short: "List undelivered prompts",
		Long: `List undelivered prompts, oldest first, one per line: id, workspace, session,
status, attempts= (failed sends), due=, unknown= (1 if the last send may have
arrived), reason= (why it is in error or parked), blocked=, prior_since= (when
the receiver began deciding on an earlier attempt) and last_error=. --json includes
the text, and a terminal gets a table with its beginning.

"outbox show ID" explains one prompt, also a delivered one.`,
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
			return withOutbox(cmd.Context(), env, func(service *outbox.Service) error {
				if err := env.NoteAbsent(cmd.Context()); err != nil {
					return err
				}
				entries, err := service.List(cmd.Context(), names[0], names[1])
				if env.Tabular() {
					env.PrintTable(entryTable(entries, env.Clock.Now()))
					return err
				}
				for _, e := range entries {
					if env.JSON {
						_ = env.PrintRaw([]byte(domain.Escape(domain.JSON(e)))) // a write error is reported when the output is flushed
					} else {
						env.Print("%s\n", entryLine(e, env.Clock.Now()))
					}
				}
				return err
			})
		},
	})
	cmd.Flags().BoolVar(&env.JSON, "json", false, "print one JSON object per line, with the text")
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

// entryTable returns the entries as a table for a terminal. What keeps an entry from being sent can
// be long, so it goes into a note below the entry's row.
func entryTable(entries []outbox.Entry, now time.Time) cli.Table {
	t := cli.Table{Head: []string{"WORKSPACE", "SESSION", "STATUS", "DUE", "ID", "ATTEMPTS", "PROMPT"}, Prose: []int{6}}
	for _, e := range entries {
		due := dueIn(e, now)
		if e.Waits() && e.NextAttemptAt.After(now) {
			due = humanize.Distance(e.NextAttemptAt.Unix(), now.Unix())
		}
		t.Rows = append(t.Rows, []string{
			domain.Escape(e.WorkspaceID), domain.Escape(e.SessionID), domain.Escape(e.Status), due, domain.Escape(e.ID),
			strconv.Itoa(e.Attempts), cli.Excerpt(e.Text),
		})
		t.Notes = append(t.Notes, entryProblems(e))
	}
	return t
}

// entryProblems returns the reasons why an entry has not been delivered, for a person.
func entryProblems(e outbox.Entry) (lines []string) {
	if e.Unknown {
		lines = append(lines, "the last send may have arrived")
	}
	for _, each := range []struct{ name, text string }{
		{"reason", cli.Quoted(e.Reason)}, {"blocked", describeBlockers(e)}, {"last error", cli.Quoted(e.LastError)},
	} {
		if each.text != "" {
			lines = append(lines, each.name+": "+each.text)
		}
	}
	return lines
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
