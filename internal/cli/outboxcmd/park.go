package outboxcmd

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/cli"
)

func park(env *cli.Env) *cobra.Command {
	var reason string
	cmd := &cobra.Command{
		Use:   "park WORKSPACE",
		Short: "Pause delivery to a workspace",
		Long: `Hold a workspace's prompts, including new ones, until "tundish outbox unpark",
and print their number. A send in progress is allowed to finish.

This is unrelated to the inbox's parked items, which are dead letters.`,
		Example:           "  tundish outbox park web --reason 'moving to another host'",
		Args:              cli.Operands("WORKSPACE"),
		ValidArgsFunction: completeEntries(env, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return changeWorkspace(cmd.Context(), env, args[0], func(ctx context.Context, service *outbox.Service) (int, error) {
				return service.ParkWorkspace(ctx, args[0], reason)
			})
		},
	}
	cmd.Flags().StringVar(&reason, "reason", "", "the `REASON`, which outbox list shows")
	env.AddJSON(cmd)
	return cmd
}

func unpark(env *cli.Env) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "unpark WORKSPACE",
		Short: "Resume delivery to a parked workspace",
		Long: `Release a parked workspace's prompts and print their number. If one was being
sent when it was parked, the worker first checks whether it arrived.`,
		Example:           "  tundish outbox unpark web",
		Args:              cli.Operands("WORKSPACE"),
		ValidArgsFunction: completeEntries(env, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return changeWorkspace(cmd.Context(), env, args[0], func(ctx context.Context, service *outbox.Service) (int, error) {
				return service.UnparkWorkspace(ctx, args[0])
			})
		},
	}
	env.AddJSON(cmd)
	return cmd
}

type countedJSON struct {
	Workspace string `json:"workspace"`
	Count     int    `json:"count"` // prompts; for cleanup, deleted rows
}

// changeWorkspace checks the name of a workspace, runs change, and prints the count that it
// returns.
func changeWorkspace(ctx context.Context, env *cli.Env, workspace string, change func(context.Context, *outbox.Service) (int, error)) error {
	if err := domain.CheckLabel("workspace", workspace); err != nil {
		return err
	}
	return withOutbox(ctx, env, func(service *outbox.Service) error {
		n, err := change(ctx, service)
		if err != nil {
			return err
		}
		env.PrintResult(countedJSON{workspace, n}, "%d\n", n)
		return nil
	})
}
