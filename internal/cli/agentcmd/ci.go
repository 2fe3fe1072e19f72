package agentcmd

import (
	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/internal/cli"
	"github.com/tundish-go/tundish/internal/service"
)

// CI is tundish ci.
func CI(env *cli.Env) *cobra.Command {
	return &cobra.Command{
		Use:   "ci",
		Short: "Ask to be woken when the checks of your push have finished",
		Long: `Ask for the result of GitHub's checks of the current commit, and return at once.
Run it in an agent's session after a push, then end the turn. Mail wakes the
session once: at the first failure, or when all checks have finished. It also
says if there are no checks, if they need approval, or if they take over an hour.

This needs "tundish init --github --wake". See "tundish docs how-to-ci".`,
		Example: `  git push && tundish ci`,
		Args:    cli.Operands(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return env.WithService(cmd.Context(), service.Command, func(s *service.Service) error {
				text, err := s.AskCI(cmd.Context(), env.Caller(), ".")
				if err != nil {
					return err
				}
				env.Print("%s\n", text)
				return nil
			})
		},
	}
}
