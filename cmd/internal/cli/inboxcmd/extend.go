package inboxcmd

import (
	"regexp"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/session"
)

// Extend returns the command tundish extend.
func Extend(env *cli.Env) *cobra.Command {
	var flags claimFlags
	var lease string
	cmd := &cobra.Command{
		Use:   "extend [NAME] ID... --as WHO --lease DURATION",
		Short: "Extend the leases of items",
		Long: `Set WHO's leases to expire DURATION from now, which can also shorten them.
Either all the leases are changed or none are. Extending a lease doesn't count
as an attempt.

If DURATION includes a unit, you can put it after the ids instead of using
--lease.

Exits with 3 if another subscriber holds the lease, or with 2 if nobody does.`,
		Example: `  tundish extend 17 --as reviewer --lease 1h
  tundish extend 17 18 30s --as reviewer`,
		Args: requireIDs,
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			request := app.Extend{Subscriber: flags.subscriber}
			if request.Items, err = flags.parseIDs(cmd, takeLease(cmd, args)); err != nil {
				return err
			}
			request.Subscription = flags.subscription
			if !cmd.Flags().Changed("lease") {
				return cli.Missing(cmd, "--lease DURATION")
			}
			if request.Lease, err = parseDurationFlag("lease", lease); err != nil {
				return err
			}
			return WithCheckedTags(cmd.Context(), env, flags.tags, func(in *app.Internal) error {
				done, err := session.WithRoleFallback(env.Caller(), &request.Subscriber, func() ([]app.Extended, error) { return in.Extend(cmd.Context(), request) })
				if err != nil {
					return reportClaimed(env, err, len(request.Items), claimJSON{Subscription: request.Subscription, Extended: new(false)})
				}
				for _, one := range done {
					env.PrintResult(one.Row(), "extended %d until %d\n", one.Item, one.Until)
				}
				return nil
			})
		},
	}
	flags.define(env, cmd, "extend")
	cmd.Flags().StringVar(&lease, "lease", "", "make the leases expire this `DURATION` from now, such as 30m")
	return cmd
}

// takeLease moves a duration from the last operand to --lease, and returns the other operands. A bare number is an id.
func takeLease(cmd *cobra.Command, args []string) []string {
	last := len(args) - 1
	if last == 0 || cmd.Flags().Changed("lease") || !regexp.MustCompile(`^[0-9].*[a-z]$`).MatchString(args[last]) {
		return args
	}
	_ = cmd.Flags().Set("lease", args[last]) // it takes any text once
	return args[:last]
}
