package outboxcmd

import (
	"slices"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/domain"
)

// completeEntries returns a shell completion function for the operands WORKSPACE, SESSION and ID,
// which offers the values that occur in the outbox. operands is how many of these three the command
// takes.
func completeEntries(env *cli.Env, operands int) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, begun string) ([]cobra.Completion, cobra.ShellCompDirective) {
		if len(args) >= operands {
			return cobra.NoFileCompletions(cmd, args, begun)
		}

		lane := append(slices.Clone(args), "", "")
		// The first operand may also be an id. The many ids would crowd out the workspaces, so they
		// are offered only once the user has typed part of the word.
		offersIDs := operands == 3 && len(args) == 0 && begun != ""

		var names []string
		err := withOutbox(cmd.Context(), env, func(box openedOutbox) error {
			entries, err := box.List(cmd.Context(), lane[0], lane[1])
			if err != nil {
				return err
			}

			for _, e := range entries {
				names = append(names, domain.Escape([...]string{e.WorkspaceID, e.SessionID, e.ID}[len(args)]))
				if offersIDs {
					names = append(names, domain.Escape(e.ID))
				}
			}
			return nil
		})
		return cli.CompleteFrom(names, begun, err)
	}
}

// completeIDs returns a shell completion function for a command whose only operand is the id of a prompt.
func completeIDs(env *cli.Env) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, begun string) ([]cobra.Completion, cobra.ShellCompDirective) {
		var ids []string
		err := withOutbox(cmd.Context(), env, func(box openedOutbox) error {
			entries, err := box.List(cmd.Context(), "", "")
			if err != nil {
				return err
			}

			for i := 0; i < len(entries) && len(args) == 0; i++ {
				ids = append(ids, domain.Escape(entries[i].ID))
			}
			return nil
		})
		return cli.CompleteFrom(ids, begun, err)
	}
}
