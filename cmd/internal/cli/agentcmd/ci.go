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
		Short: "Wake this session when the checks for its push finish",
		Long: `Request the check results for the current commit, and return immediately. An
agent runs this in its session after pushing, and then ends its turn.

Mail wakes the session as soon as any check fails, and delivers the final
verdict when all checks finish. The verdict lists any checks that failed, were
skipped, are waiting for approval or aren't visible to tundish.

Until the checks pass, the request also covers reruns and the session's next
push to the branch. It remains active while your machine is asleep or the Git
server is down.

This command requires "tundish init --watch --wake". See "tundish docs ci".`,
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
