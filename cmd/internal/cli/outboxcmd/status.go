package outboxcmd

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/domain"
)

func status(env *cli.Env) *cobra.Command {
	var all bool
	cmd := cli.ReadOnly(&cobra.Command{
		Use:   "status",
		Short: "Show outbox problems and how to fix them",
		Long: `On a terminal, show the number of undelivered prompts and list each workspace's
problems, along with their causes and the command to run next. Problems under
WAITING don't need your attention yet. The list is cut off after two screens
unless you pass --all.

When piped, or with --json, print a summary instead. It covers prompt counts by
status, the oldest prompt, sweep totals, when a worker last polled, failed
OnDelivered calls in a Go service, paused workspaces, sessions with an active
worker, and sessions that are held back by a prompt whose receiver was
unavailable.

For details about a single prompt, run "tundish outbox show ID".`,
		Example:           "  tundish outbox status\n  tundish outbox status --json",
		Args:              cli.Operands(),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return withExistingOutbox(cmd.Context(), env, func(box openedOutbox) error {
				if env.Tabular() || all && !env.JSON {
					return printStatusScreen(cmd.Context(), env, box, all)
				}
				return printSummary(cmd.Context(), env, box)
			})
		},
	})
	cmd.Flags().BoolVar(&all, "all", false, "describe every problem in readable form, even when piped")
	cmd.Flags().BoolVar(&env.JSON, "json", false, "print the result as JSON")
	return cmd
}

// printSummary prints the status for a script.
func printSummary(ctx context.Context, env *cli.Env, box openedOutbox) error {
	status, err := box.Status(ctx)
	if err != nil {
		return err
	}
	heldSessions, err := readHeldSessions(ctx, box.view)
	if err != nil {
		return err
	}

	if env.JSON {
		out := newStatusJSON(status)
		out.HeldBack = heldSessions
		return env.PrintRaw([]byte(domain.Escape(domain.JSON(out))))
	}

	lines := statusLines(status)
	for _, session := range heldSessions {
		lines = append(lines, session.fields())
	}
	for _, line := range lines {
		env.Print("%s\n", strings.Join(line, "\t"))
	}
	return nil
}

// statusJSON is the output of outbox status --json. Unlike outbox.Status, it formats times as
// outbox list --json does, gives durations in whole seconds, and includes counts that are zero.
type statusJSON struct {
	Entries    map[string]int64 `json:"entries"`
	OldestID   string           `json:"oldestID,omitempty"`
	OldestAt   string           `json:"oldestAt,omitempty"`
	Sweeps     map[string]int64 `json:"sweeps"`
	Leases     []laneLeaseJSON  `json:"leases"`
	Holds      []holdJSON       `json:"holds"`
	LastLoopAt string           `json:"lastLoopAt,omitempty"`

	FailedHooks failedHooksJSON `json:"failedHooks,omitzero"`
	HeldBack    []heldSession   `json:"heldBack,omitempty"`
}

type failedHooksJSON struct {
	Count     int    `json:"count"`
	OldestID  string `json:"oldestID"`
	OldestAt  string `json:"oldestAt"`
	LastError string `json:"lastError"`
}

type laneLeaseJSON struct {
	WorkspaceID string `json:"workspaceID"`
	SessionID   string `json:"sessionID"`
	EntryID     string `json:"entryID"`
	Owner       string `json:"owner"`
	For         int64  `json:"for"` // seconds
	Stale       bool   `json:"stale"`
}

type holdJSON struct {
	WorkspaceID string `json:"workspaceID"`
	Reason      string `json:"reason,omitempty"`
	For         int64  `json:"for"` // seconds
}

func newStatusJSON(status outbox.Status) statusJSON {
	out := statusJSON{
		Entries: withZeros(status.Entries, entryStates()), Sweeps: withZeros(status.Sweeps, sweepOutcomes()),
		OldestID: status.OldestID, OldestAt: timeTextOrEmpty(status.OldestAt), LastLoopAt: timeTextOrEmpty(status.LastLoopAt),
		Leases: []laneLeaseJSON{}, Holds: []holdJSON{},
	}
	failed := status.FailedHooks
	out.FailedHooks = failedHooksJSON{failed.Count, failed.OldestID, timeTextOrEmpty(failed.OldestAt), failed.LastError}
	for _, l := range status.Leases {
		out.Leases = append(out.Leases, laneLeaseJSON{l.WorkspaceID, l.SessionID, l.EntryID, l.Owner, int64(l.For / time.Second), l.Stale})
	}
	for _, h := range status.Holds {
		out.Holds = append(out.Holds, holdJSON{h.WorkspaceID, h.Reason, int64(h.For / time.Second)})
	}
	return out
}

// entryStates returns the states of prompts for which status always prints a count, even of zero,
// in the order of printing.
func entryStates() []string {
	return []string{outbox.StatusPending, outbox.StatusDelivering, outbox.StatusVerifying, outbox.StatusError, outbox.StatusParked}
}

// sweepOutcomes returns the outcomes of sweeps for which status always prints a count, even of
// zero, in the order of printing.
func sweepOutcomes() []string {
	return []string{"completed", "rearmed", "unchanged", "indeterminate"}
}

// withZeros returns a copy of counts that has an entry for each of the names.
func withZeros(counts map[string]int64, names []string) map[string]int64 {
	all := maps.Clone(counts)
	for _, name := range names {
		all[name] = counts[name]
	}
	return all
}

func timeTextOrEmpty(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return timeText(t)
}

// statusLines returns the fields of each line of the status: the counts and times, then one line
// for each parked workspace and each lease.
func statusLines(status outbox.Status) [][]string {
	formatDuration := func(d time.Duration) string { return d.Truncate(time.Second).String() }

	oldest := []string{"oldest", "-"}
	if status.OldestID != "" {
		oldest = []string{"oldest", domain.Escape(status.OldestID), "accepted=" + timeText(status.OldestAt)}
	}
	lines := [][]string{
		countsLine("entries", status.Entries, entryStates()),
		oldest,
		countsLine("sweeps", status.Sweeps, sweepOutcomes()),
		{"loop", timeText(status.LastLoopAt)},
	}

	if failed := status.FailedHooks; failed.Count > 0 {
		lines = append(lines, []string{
			"failed_hooks", fmt.Sprintf("count=%d", failed.Count), "oldest=" + domain.Escape(failed.OldestID),
			"delivered=" + timeText(failed.OldestAt), "last_error=" + cli.Quoted(failed.LastError),
		})
	}
	for _, h := range status.Holds {
		lines = append(lines, []string{"hold", domain.Escape(h.WorkspaceID), "for=" + formatDuration(h.For), "reason=" + cli.Quoted(h.Reason)})
	}
	for _, l := range status.Leases {
		state := "held"
		if l.Stale {
			state = "stale"
		}
		lines = append(lines, []string{
			"lease", domain.Escape(l.WorkspaceID), domain.Escape(l.SessionID), domain.Escape(l.EntryID),
			state, "for=" + formatDuration(l.For), "owner=" + domain.Escape(l.Owner),
		})
	}
	return lines
}

// countsLine returns the fields of a line of counts: the title, the counts of names in their order,
// and then any other counts sorted by name.
func countsLine(title string, counts map[string]int64, names []string) []string {
	line := []string{title}
	for _, name := range names {
		line = append(line, fmt.Sprintf("%s=%d", name, counts[name]))
	}
	var otherNames []string
	for name := range counts {
		if !slices.Contains(names, name) {
			otherNames = append(otherNames, name)
		}
	}
	slices.Sort(otherNames)
	for _, name := range otherNames {
		line = append(line, fmt.Sprintf("%s=%d", domain.Escape(name), counts[name]))
	}
	return line
}

// timeText returns a time in UTC with milliseconds, or "-" for none.
func timeText(t time.Time) string {
	if t.IsZero() {
		return "-"
	}
	return t.UTC().Format("2006-01-02T15:04:05.000Z")
}
