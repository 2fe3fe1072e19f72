package outboxcmd

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/cmd/internal/cli"
)

func cleanup(env *cli.Env) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "cleanup WORKSPACE",
		Short: "Delete all of a workspace's data",
		Long: `Delete all of a workspace's data and print the number of rows: prompts, client
ids, delivery records and its parked state. The result of a send in progress is
discarded. The command is safe to repeat.`,
		Example:           "  tundish outbox cleanup web",
		Args:              cli.Operands("WORKSPACE"),
		ValidArgsFunction: completeEntries(env, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return changeWorkspace(cmd.Context(), env, args[0], func(ctx context.Context, service *outbox.Service) (int, error) {
				return service.CleanupWorkspace(ctx, args[0])
			})
		},
	}
	env.AddJSON(cmd)
	return cmd
}
