package outboxcmd

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/domain/failover"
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
	var inDoubt bool
	cmd := &cobra.Command{
		Use:   "unpark WORKSPACE",
		Short: "Resume delivery to a parked workspace",
		Long: `Release a parked workspace's prompts and print their number. If one was being
sent when it was parked, the worker first checks whether it arrived.

With --in-doubt, name no workspace. Dismiss the prompts that have arrived first,
or they may arrive twice.`,
		Example: "  tundish outbox unpark web\n  tundish outbox unpark --in-doubt",
		Args: func(cmd *cobra.Command, args []string) error {
			if !inDoubt {
				return cli.Operands("WORKSPACE")(cmd, args)
			}
			if len(args) > 0 {
				return cli.Usage("leave out one of them", "--in-doubt is for all workspaces, but %q is named", domain.Shorten(args[0]))
			}
			return nil
		},
		ValidArgsFunction: completeEntries(env, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if inDoubt {
				return withOutbox(cmd.Context(), env, func(service *outbox.Service) error { return unparkInDoubt(cmd.Context(), env, service) })
			}
			return changeWorkspace(cmd.Context(), env, args[0], func(ctx context.Context, service *outbox.Service) (int, error) {
				return service.UnparkWorkspace(ctx, args[0])
			})
		},
	}
	cmd.Flags().BoolVar(&inDoubt, "in-doubt", false, "release all prompts that a failover has parked")
	env.AddJSON(cmd)
	return cmd
}

// unparkInDoubt releases the prompts that only a failover keeps parked, and prints their number.
func unparkInDoubt(ctx context.Context, env *cli.Env, service *outbox.Service) error {
	parked, err := service.ListSome(ctx, outbox.StatusParked, 0, 0)
	if err != nil {
		return err
	}
	status, err := service.Status(ctx)
	if err != nil {
		return err
	}
	holdReasons := map[string]string{}
	for _, hold := range status.Holds {
		holdReasons[hold.WorkspaceID] = hold.Reason
	}

	total := 0
	for _, workspace := range failover.Workspaces(parked, holdReasons) {
		n, err := service.UnparkWorkspace(ctx, workspace)
		if err != nil {
			return err
		}
		total += n
	}
	env.PrintResult(countedJSON{Count: total}, "%d\n", total)
	return nil
}

type countedJSON struct {
	Workspace string `json:"workspace"` // empty for unpark --in-doubt
	Count     int    `json:"count"`     // prompts; for cleanup, deleted rows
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
