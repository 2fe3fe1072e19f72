package inboxcmd

import (
	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/session"
)

// Unsubscribe returns the command tundish unsubscribe.
func Unsubscribe(env *cli.Env) *cobra.Command {
	var as string
	cmd := &cobra.Command{
		Use:   "unsubscribe NAME --as WHO",
		Short: "Remove a subscriber from a subscription",
		Long: `Remove a subscriber from a subscription and discard its read position. Any
leases that it holds remain until they expire. The subscription itself is kept,
even if it has no subscribers left.`,
		Example: "  tundish unsubscribe builds --as fixer",
		Args:    cli.Operands("NAME"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if !cmd.Flags().Changed("as") {
				return cli.Missing(cmd, "--as WHO")
			}

			return env.WithExisting(cmd.Context(), func(in *app.Internal) error {
				unbind := func() (struct{}, error) { return struct{}{}, in.Unsubscribe(cmd.Context(), args[0], as) }
				if _, err := session.WithRoleFallback(env.Caller(), &as, unbind); err != nil {
					return err
				}
				env.PrintResult(unboundJSON{args[0], as, true}, "unbound %s from %s; its read position was removed\n", as, args[0])
				return nil
			})
		},
	}

	cmd.Flags().StringVar(&as, "as", "", "the subscriber `WHO`")
	env.AddJSON(cmd)
	return cmd
}

type unboundJSON struct {
	Subscription string `json:"subscription"`
	Subscriber   string `json:"subscriber"`
	Unbound      bool   `json:"unbound"`
}
