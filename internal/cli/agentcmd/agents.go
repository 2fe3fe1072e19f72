package agentcmd

import (
	"time"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/internal/cli"
	"github.com/tundish-go/tundish/internal/cli/inboxcmd"
	"github.com/tundish-go/tundish/internal/glance"
	"github.com/tundish-go/tundish/internal/session"
)

// Agents is tundish agents.
func Agents(env *cli.Env) *cobra.Command {
	cmd := cli.ReadOnly(&cobra.Command{
		Use:   "agents",
		Short: "List the agents and the mail that waits for them",
		Long: `List all subscribers. For each one, print how many items it has not read (before
filtering) and how old the oldest is, how many items it holds a lease on, when it
last received an item, and how often mail has woken it today. Through a pipe, ages
are in seconds.

LISTENING is yes if a session waits, so that mail wakes it. Otherwise mail waits for
the agent's next prompt, or for its own pull. A person reads it on the web page, or is
you.`,
		Example: "  tundish agents\n  tundish agents --json",
		Args:    cli.Operands(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return env.ReadInbox(cmd.Context(), func(in *app.Inbox) error {
				found, err := in.Agents(cmd.Context())
				if err != nil {
					return err
				}
				now := env.Clock.Now()
				woken, err := env.Sessions().Agents(now)
				if err != nil {
					return err
				}
				if env.Tabular() {
					if len(found) == 0 {
						env.Print("%s", inboxcmd.NoMail(env))
					}
					env.PrintTable(inboxcmd.AgentTable(env, glance.Of(app.Overview{Agents: found}, woken).Agents, now))
					return nil
				}
				for _, a := range found {
					printAgent(env, a, woken[a.Name])
				}
				return nil
			})
		},
	})
	cmd.Flags().BoolVar(&env.JSON, "json", false, "print one JSON object per line")
	return cmd
}

type agentJSON struct {
	Name         string     `json:"name"`
	Unread       int64      `json:"unread"`
	Oldest       int64      `json:"oldest"` // seconds
	Leased       int64      `json:"leased"`
	LastDelivery *time.Time `json:"last_delivery"` // null for never
	CanWake      bool       `json:"can_wake"`
	Wakes        int        `json:"wakes"` // today
}

func printAgent(env *cli.Env, a app.Agent, woken session.Agent) {
	line := agentJSON{Name: a.Name, Unread: a.Unread, Oldest: a.Age, Leased: a.Leased, CanWake: woken.Can, Wakes: woken.Today}
	last := "never"
	if a.LastDelivery != 0 {
		at := time.Unix(a.LastDelivery, 0).UTC()
		line.LastDelivery, last = &at, at.Format(time.RFC3339)
	}
	env.PrintResult(line, "%s\tunread=%d\toldest=%d\tleased=%d\tlast_delivery=%s\tcan_wake=%t\twakes=%d\n",
		a.Name, a.Unread, a.Age, a.Leased, last, woken.Can, woken.Today)
}
