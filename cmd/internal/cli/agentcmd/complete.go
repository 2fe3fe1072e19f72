package agentcmd

import (
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
)

// maxCompletedMessages is how many open messages a shell offers.
const maxCompletedMessages = 20

// completeOpenMessages offers the ids of the messages that the user has not answered, each with its gist.
func completeOpenMessages(env *cli.Env) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, prefix string) (ids []cobra.Completion, _ cobra.ShellCompDirective) {
		if len(args) > 0 {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		var letters []app.Letter
		_ = env.WithInbox(cmd.Context(), func(in *app.Internal) (err error) { // a completion cannot print an error
			letters, _, err = in.OpenMail(cmd.Context(), app.OpenMail{To: cli.Person(env.Getenv(host.NameVariable)), Limit: maxCompletedMessages})
			return err
		})
		for _, l := range letters {
			if id := strconv.FormatInt(l.ID, 10); l.From != "" && strings.HasPrefix(id, prefix) {
				ids = append(ids, cobra.CompletionWithDesc(id, domain.Escape(l.From+": "+service.Gist(l.Text))))
			}
		}
		return ids, cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveKeepOrder
	}
}

// completeSessionNames offers the names of the agents that have sessions, for one of the first two operands.
func completeSessionNames(env *cli.Env) cobra.CompletionFunc {
	return func(_ *cobra.Command, args []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
		if _, _, err := env.Configuration(); err != nil || len(args) > 1 {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		agents, err := env.Sessions().Agents(env.Clock.Now())
		var names []string
		for name, agent := range agents {
			if len(agent.Sessions) > 0 && !agent.Gone {
				names = append(names, name)
			}
		}
		return cli.CompleteFrom(names, prefix, err)
	}
}
