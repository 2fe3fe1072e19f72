package outboxcmd

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

func cleanup(env *cli.Env) *cobra.Command {
	var yes bool
	cmd := &cobra.Command{
		Use:   "cleanup WORKSPACE",
		Short: "Delete all of a workspace's data",
		Long: `Delete all of a workspace's data, including its prompts, client ids, delivery
records and paused state, and print the number of rows deleted. If a send is in
progress, its result is discarded. It's safe to run this command more than once.

If there are undelivered prompts, and both input and output are terminals, the
command asks for confirmation.`,
		Example:           "  tundish outbox cleanup web",
		Args:              cli.Operands("WORKSPACE"),
		ValidArgsFunction: completeEntries(env, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return changeWorkspace(cmd.Context(), env, args[0], func(ctx context.Context, box openedOutbox) (int, string, error) {
				return cleanWorkspace(ctx, env, box, args[0], yes)
			})
		},
	}
	cmd.Flags().BoolVar(&yes, "yes", false, "skip the confirmation prompt")
	env.AddJSON(cmd)
	return cmd
}

// cleanWorkspace asks a person before it deletes undelivered prompts (OUT-22.8).
func cleanWorkspace(ctx context.Context, env *cli.Env, box openedOutbox, workspace string, yes bool) (rows int, sentence string, err error) {
	data := "all data of " + workspace
	if env.IsScreen(env.Stdout) {
		survey, err := box.view.Survey(ctx, workspace)
		if err != nil {
			return 0, "", err
		}
		if survey.Total > 0 {
			data += ", including " + humanize.Count(survey.Total, "undelivered prompt")
			if err := env.Confirm(yes, "Delete %s?", data); err != nil {
				return 0, "", err
			}
		}
	}
	if rows, err = box.CleanupWorkspace(ctx, workspace); rows == 0 {
		return 0, workspace + " has no data to delete", err
	}
	return rows, "deleted " + data, err
}
