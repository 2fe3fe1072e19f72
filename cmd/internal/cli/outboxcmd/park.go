package outboxcmd

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/domain"
	rules "github.com/tundish-go/tundish/domain/outbox"
)

func park(env *cli.Env) *cobra.Command {
	var reason string
	cmd := &cobra.Command{
		Use:   "park WORKSPACE",
		Short: "Pause delivery to a workspace",
		Long: `Pause delivery to a workspace until you run "tundish outbox unpark", and print
the number of prompts on hold. New prompts are held too, but a send that is
already in progress is allowed to finish.

The workspace is shown as paused on a terminal and the dashboard, and as parked
in piped output and JSON.`,
		Example:           "  tundish outbox park web --reason 'moving to another host'",
		Args:              cli.Operands("WORKSPACE"),
		ValidArgsFunction: completeEntries(env, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return changeWorkspace(cmd.Context(), env, args[0], func(ctx context.Context, box openedOutbox) (int, string, error) {
				n, err := box.ParkWorkspace(ctx, args[0], reason)
				return n, "paused " + args[0] + " with " + countPrompts(n) + "; to resume it, run " + env.CommandLine("outbox", "unpark", args[0]), err
			})
		},
	}
	cmd.Flags().StringVar(&reason, "reason", "", "the `REASON` for pausing, shown by outbox list")
	env.AddJSON(cmd)
	return cmd
}

func unpark(env *cli.Env) *cobra.Command {
	var inDoubt bool
	cmd := &cobra.Command{
		Use:   "unpark WORKSPACE",
		Short: "Resume delivery to a paused workspace",
		Long: `Resume delivery to a paused workspace, and print the number of prompts released.
If a prompt was being sent when the workspace was paused, the worker first
checks whether it arrived.

--in-doubt releases the prompts that were paused by a failover, and doesn't take
a workspace. Before you use it, dismiss any prompts that already arrived, or
they may arrive twice.`,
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
				return withExistingOutbox(cmd.Context(), env, func(box openedOutbox) error { return unparkInDoubt(cmd.Context(), env, box) })
			}
			return changeWorkspace(cmd.Context(), env, args[0], func(ctx context.Context, box openedOutbox) (int, string, error) {
				n, err := box.UnparkWorkspace(ctx, args[0])
				if n == 0 { // a restore parks a workspace without changing its prompts, so some may still have been released
					return 0, args[0] + " is not paused now", err
				}
				return n, "resumed " + args[0] + " with " + countPrompts(n), err
			})
		},
	}
	cmd.Flags().BoolVar(&inDoubt, "in-doubt", false, "release all prompts that were paused by a failover")
	env.AddJSON(cmd)
	return cmd
}

// unparkInDoubt releases the prompts that only a failover keeps parked, and prints their number.
func unparkInDoubt(ctx context.Context, env *cli.Env, box openedOutbox) error {
	parked, err := box.ListSome(ctx, outbox.StatusParked, 0, 0)
	if err != nil {
		return err
	}
	status, err := box.Status(ctx)
	if err != nil {
		return err
	}
	holdReasons := map[string]string{}
	for _, hold := range status.Holds {
		holdReasons[hold.WorkspaceID] = hold.Reason
	}

	total := 0
	for _, workspace := range rules.FailedOverWorkspaces(parked, holdReasons) {
		n, err := box.UnparkWorkspace(ctx, workspace)
		if err != nil {
			return err
		}
		total += n
	}
	printAnswer(env, "released "+countPrompts(total), countedJSON{Count: total}, "%d\n", total)
	return nil
}

type countedJSON struct {
	Workspace string `json:"workspace"` // empty for unpark --in-doubt
	Count     int    `json:"count"`     // prompts; for cleanup, deleted rows
}

// changeWorkspace checks the name of a workspace, and runs change. It prints the sentence that change
// returns for a person, and the count for a script.
func changeWorkspace(ctx context.Context, env *cli.Env, workspace string, change func(context.Context, openedOutbox) (int, string, error)) error {
	if err := domain.CheckLabel("workspace", workspace); err != nil {
		return err
	}
	return withExistingOutbox(ctx, env, func(box openedOutbox) error {
		noteUnknownWorkspace(ctx, env, box, workspace)
		n, sentence, err := change(ctx, box)
		if err != nil {
			return err
		}
		printAnswer(env, sentence, countedJSON{workspace, n}, "%d\n", n)
		return nil
	})
}
