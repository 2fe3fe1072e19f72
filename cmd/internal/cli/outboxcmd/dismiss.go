package outboxcmd

import (
	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/cmd/internal/cli"
)

func dismiss(env *cli.Env) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "dismiss [WORKSPACE SESSION] ID",
		Short: "Delete a prompt",
		Long: `Delete a prompt permanently, even an unreadable one. Its --id still counts as
used. If the prompt is being sent or verified, it is kept and the command exits
3.`,
		Example: `  tundish outbox dismiss ob_0198c6f2-7e1a-7cc3-98c8-0123456789ab
  tundish outbox dismiss web ses_1 ob_0198c6f2-7e1a-7cc3-98c8-0123456789ab`,
		Args:              promptOperands,
		ValidArgsFunction: completeEntries(env, 3),
		RunE: func(cmd *cobra.Command, args []string) error {
			return withOutbox(cmd.Context(), env, func(service *outbox.Service) error {
				workspace, session, id, err := locatePrompt(cmd.Context(), service, args)
				if err != nil {
					return err
				}
				done, err := service.Dismiss(cmd.Context(), workspace, session, id)
				switch {
				case err != nil:
					return err
				case done == outbox.DismissNotFound:
					return notFoundError(workspace, session, id)
				case done == outbox.DismissBusy:
					return busyError(cmd.Context(), env, service, workspace, session, id)
				}
				env.PrintResult(dismissedJSON{id, true}, "dismissed %s\n", id)
				return nil
			})
		},
	}
	env.AddJSON(cmd)
	return cmd
}

type dismissedJSON struct {
	ID        string `json:"id"`
	Dismissed bool   `json:"dismissed"`
}
