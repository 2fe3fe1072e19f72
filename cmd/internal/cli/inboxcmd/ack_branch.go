package inboxcmd

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// branchOperands refuses the ids and flags of ack that are about items.
func branchOperands(cmd *cobra.Command, args []string) error {
	for _, flag := range []string{"through", "subscription", "note"} {
		if cmd.Flags().Changed(flag) {
			return cli.Usage("leave one of them out", "--branch and --%s were both given", flag)
		}
	}
	return cli.Operands()(cmd, args)
}

// setAside runs ack --branch. Agents may run ack without asking, so it refuses them here (SEE-7.3).
func setAside(ctx context.Context, env *cli.Env, branch string, isAside bool) error {
	if env.IsInAgent() {
		return cli.Usage("they can do it in a terminal of their own, or on the web page", "only the user decides whether %q is set aside", domain.Shorten(branch))
	}
	return env.WithService(ctx, service.Command, func(s *service.Service) error {
		if err := s.SetAside(ctx, branch, isAside); err != nil {
			return err
		}
		outcome := "is listed again"
		if isAside {
			outcome = "is set aside until its commit or reason changes; --undo lists it again"
		}
		env.PrintResult(map[string]any{"branch": branch, "set_aside": isAside}, "%s %s\n", domain.Escape(branch), outcome)
		return nil
	})
}

// withAdviceToSetAside adds to the error of a person who has tried to ack an agent's news of a branch.
func withAdviceToSetAside(ctx context.Context, env *cli.Env, in *app.Internal, request app.AckMany, failure error) error {
	isForPerson := env.IsSurelyForPerson()
	if !isForPerson || domain.CodeOf(failure) != domain.NotFound || len(request.Items) != 1 {
		return failure
	}
	if item, err := in.Item(ctx, request.Items[0]); err == nil && item.Queue == inbox.WatchQueue {
		return fmt.Errorf("%w; to set its branch aside instead, run %s", failure, env.CommandLine("ack", "--branch", "BRANCH"))
	}
	return failure
}
