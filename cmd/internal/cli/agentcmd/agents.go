package agentcmd

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/cli/inboxcmd"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
)

// Agents returns the command tundish agents.
func Agents(env *cli.Env) *cobra.Command {
	cmd := cli.ReadOnly(&cobra.Command{
		Use:   "agents",
		Short: "List the agents and their unread mail",
		Long: `List all subscribers, with their unread items (after filtering), the age of the
oldest unread item, their leases, their last delivery and the number of wake-ups
today. When piped, ages are in seconds.

LISTENING is yes if mail would wake a session. Otherwise, mail waits until the
session's next prompt or, for a subscriber that has no session (such as a
worker), until its next pull. For a person, the column shows "you" or
"web page".

Sessions on this machine are listed with their host, directory, branch and
state. A session can be working, idle, waiting for a reply, waiting at a dialog,
limited until its usage limit resets, stopped by an error, paused or closed. If
an open session has pushed other branches, those are listed too. A closed
session remains in the list for a week, or for as long as it has unread
messages.`,
		Example: "  tundish agents\n  tundish agents --json",
		Args:    cli.Operands(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return env.WithService(cmd.Context(), service.Command, func(s *service.Service) error {
				if err := env.NoteAbsent(cmd.Context()); err != nil {
					return err
				}
				found, err := s.Agents(cmd.Context())
				if err != nil {
					return err
				}
				if env.Tabular() {
					env.Print("%s", cmp.Or(inboxcmd.AgentsText(env, found), inboxcmd.NoMailText(env)))
				} else {
					for _, a := range found {
						printAgent(env, a)
					}
				}
				return noteBuildsOfClosed(cmd.Context(), env, s, found)
			})
		},
	})
	cmd.Flags().BoolVar(&env.JSON, "json", false, "print one JSON object per line")
	return cmd
}

// noteBuildsOfClosed prints the notes that follow the list of agents (SES-8.12).
func noteBuildsOfClosed(ctx context.Context, env *cli.Env, s *service.Service, agents []service.Agent) error {
	if env.JSON {
		return nil
	}
	notes, err := s.ClosedBuildNotes(ctx, agents)
	if err != nil {
		return err
	}
	if err := env.Flush(); err != nil { // so that the notes follow the list
		return err
	}
	env.Notes(notes)
	return nil
}

type agentJSON struct {
	Name         string     `json:"name"`
	Unread       int64      `json:"unread"`
	Oldest       int64      `json:"oldest"` // seconds
	Leased       int64      `json:"leased"`
	LastDelivery *time.Time `json:"last_delivery"` // null for never
	CanWake      bool       `json:"can_wake"`
	Wakes        int        `json:"wakes"` // today
	service.Presence
	service.Bound
}

func printAgent(env *cli.Env, a service.Agent) {
	line := agentJSON{Name: a.Name, Unread: a.Unread, Oldest: a.Age, Leased: a.Leased, CanWake: a.Wake.CanWake, Wakes: a.Wake.WakeUpsToday, Presence: service.PresenceOf(a.Wake)}
	line.Bound = a.Bound
	last := "never"
	if a.LastDelivery != 0 {
		at := time.Unix(a.LastDelivery, 0).UTC()
		line.LastDelivery, last = &at, at.Format(time.RFC3339)
	}

	var sessions strings.Builder
	for _, s := range a.Wake.Sessions {
		fmt.Fprintf(&sessions, "\thost=%s\tfolder=%s\tbranch=%s\tstate=%s", s.Host, domain.Escape(s.Folder), domain.Escape(s.Branch), s.State)
		info := service.SessionInfoOf(s)
		if len(info.Pushed) > 0 {
			fmt.Fprintf(&sessions, "\tpushed=%s", domain.Escape(strings.Join(info.Pushed, " ")))
		}
		if info.LimitedUntil != "" {
			fmt.Fprintf(&sessions, "\tlimited_until=%s", info.LimitedUntil)
		}
		if info.PausedUntil != "" {
			fmt.Fprintf(&sessions, "\tpaused_until=%s", info.PausedUntil)
		}
		if info.StoppedBy != "" {
			fmt.Fprintf(&sessions, "\tstopped_by=%s", info.StoppedBy)
		}
	}

	env.PrintResult(line, "%s\tunread=%d\toldest=%d\tleased=%d\tlast_delivery=%s\tcan_wake=%t\twakes=%d%s%s\n",
		a.Name, a.Unread, a.Age, a.Leased, last, a.Wake.CanWake, a.Wake.WakeUpsToday, &sessions, line.Field())
}
