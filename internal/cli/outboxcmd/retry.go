package outboxcmd

import (
	"errors"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/cli"
)

func retry(env *cli.Env) *cobra.Command {
	var resend bool
	cmd := &cobra.Command{
		Use:   "retry [WORKSPACE SESSION] ID",
		Short: "Retry a prompt in error",
		Long: `Retry a prompt in error and reset its attempts. If the outcome of its last send
is unknown, the route's verifier is asked first. Without a verifier you need
--resend, and the prompt may arrive twice.`,
		Example: `  tundish outbox retry ob_0198c6f2-7e1a-7cc3-98c8-0123456789ab
  tundish outbox retry web ses_1 ob_0198c6f2-7e1a-7cc3-98c8-0123456789ab`,
		Args:              promptOperands,
		ValidArgsFunction: completeEntries(env, 3),
		RunE: func(cmd *cobra.Command, args []string) error {
			return withReceivers(cmd.Context(), env, workerOptions{}, func(service *outbox.Service, _ []outbox.Route) error {
				workspace, session, id, err := locatePrompt(cmd.Context(), service, args)
				if err != nil {
					return err
				}
				done, err := service.RetryWith(cmd.Context(), workspace, session, id, outbox.RetryOptions{Resend: resend, Ask: true})
				switch {
				case errors.Is(err, outbox.ErrFateUnknown):
					return &domain.Error{
						Code: domain.Claimed, Text: "nobody knows what became of the last send of " + id + ", and its route has no verifier",
						Remedy: "look at the session; then dismiss the prompt, or send it again with --resend",
					}
				case err != nil:
					return err
				case done == outbox.RetryNotFound:
					return notFoundError(workspace, session, id)
				case done == outbox.RetryNotError:
					return &domain.Error{
						Code: domain.NotFound, Text: "prompt " + id + " is not in error",
						Remedy: "tundish outbox list shows its state",
					}
				case done == outbox.RetryBusy:
					return busyError(cmd.Context(), env, service, workspace, session, id)
				}
				env.PrintResult(retriedJSON{id, true}, "retried %s\n", id)
				return nil
			})
		},
	}
	cmd.Flags().BoolVar(&resend, "resend", false, "send it even if the session may have it already")
	env.AddJSON(cmd)
	return cmd
}

type retriedJSON struct {
	ID      string `json:"id"`
	Retried bool   `json:"retried"`
}
