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
		Long: `Permanently delete a prompt, even if it is unreadable. ID is the full id or its
last eight characters. The prompt's --id is still treated as used.

If the prompt is currently being sent or verified, it is kept and the command
exits with 3.`,
		Example: `  tundish outbox dismiss 456789ab
  tundish outbox dismiss web ses_1 ob_0198c6f2-7e1a-7cc3-98c8-0123456789ab`,
		Args:              promptOperands,
		ValidArgsFunction: completeEntries(env, 3),
		RunE: func(cmd *cobra.Command, args []string) error {
			return withExistingOutbox(cmd.Context(), env, func(box openedOutbox) error {
				prompt, err := locatePrompt(cmd.Context(), box, args)
				if err != nil {
					return err
				}

				workspace, session, id := prompt.Entry.WorkspaceID, prompt.Entry.SessionID, prompt.Entry.ID
				done, err := box.Dismiss(cmd.Context(), workspace, session, id)
				switch {
				case err != nil:
					return err
				case done == outbox.DismissNotFound:
					return newNotInSessionError(workspace, session, id)
				case done == outbox.DismissBusy:
					return refuseBusy(env, prompt)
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
