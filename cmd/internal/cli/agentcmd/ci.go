package agentcmd

import (
	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/service"
)

// CI returns the command tundish ci.
func CI(env *cli.Env) *cobra.Command {
	return &cobra.Command{
		Use:   "ci",
		Short: "Ask to be woken when the checks of your push have finished",
		Long: `Ask for the result of the checks of the current commit, and return at once.
Run it in an agent's session after a push, then end the turn. Mail wakes the
session at the first failure, and with the verdict when all checks have finished.
The verdict names what failed, was skipped, waits for approval or cannot be seen.
Until the checks pass, the request also covers reruns and the session's next push
of the branch. It stays open while the machine sleeps or its server is down.

This needs "tundish init --watch --wake". See "tundish docs ci".`,
		Example: `  git push && tundish ci`,
		Args:    cli.Operands(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return env.WithService(cmd.Context(), service.Command, func(s *service.Service) error {
				text, err := s.Builds.AskCI(cmd.Context(), env.Caller(), ".")
				if err != nil {
					return err
				}
				env.Print("%s\n", text)
				return nil
			})
		},
	}
}
