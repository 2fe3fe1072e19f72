package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/service"
)

// completeNames adds shell completions for the names of subscribers, subscriptions and queues, to both
// the flags and the first operand of a command.
func (env *Env) completeNames(cmd *cobra.Command) {
	subscribers := func(all service.Directory) []string { return all.SubscribersOf("") }
	subscriptions, queues := service.Directory.SubscriptionNames, service.Directory.QueueNames

	for flag, names := range map[string]func(service.Directory) []string{"as": subscribers, "subscription": subscriptions, "queue": queues} {
		if cmd.Flags().Lookup(flag) == nil {
			continue
		}
		if err := cmd.RegisterFlagCompletionFunc(flag, env.completeFromInbox(names)); err != nil {
			panic(err) // the flag exists, so this is a bug
		}
	}

	words := append(strings.Fields(cmd.Use), "")
	firstOperand := strings.Trim(words[1], "[]")
	namesByOperand := map[string]func(service.Directory) []string{"NAME": subscriptions, "WHO": subscribers, "QUEUE": queues}
	if names := namesByOperand[firstOperand]; names != nil && cmd.ValidArgsFunction == nil {
		named := env.completeFromInbox(names)
		cmd.ValidArgsFunction = func(cmd *cobra.Command, args []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
			if len(args) > 0 {
				return nil, cobra.ShellCompDirectiveNoFileComp
			}
			return named(cmd, args, prefix)
		}
	}
}

// completeFromInbox returns a completion function that offers names from the database. It neither
// creates nor migrates a database.
func (env *Env) completeFromInbox(names func(service.Directory) []string) cobra.CompletionFunc {
	return func(cmd *cobra.Command, _ []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
		var all service.Directory
		err := env.WithInbox(cmd.Context(), func(in *app.Internal) (err error) {
			all, err = service.ReadDirectory(cmd.Context(), in)
			return err
		})
		return CompleteFrom(names(all), prefix, err)
	}
}

// CompleteFrom returns the names that begin with prefix as shell completions, sorted and without
// duplicates. If err is not nil it offers nothing, because a completion cannot print an error.
func CompleteFrom(names []string, prefix string, err error) ([]cobra.Completion, cobra.ShellCompDirective) {
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	names = slices.DeleteFunc(names, func(name string) bool { return !strings.HasPrefix(name, prefix) })
	slices.Sort(names)
	return slices.Compact(names), cobra.ShellCompDirectiveNoFileComp
}

// Completing reports whether this process was started by a shell to complete a command line.
func (env *Env) Completing() bool {
	return slices.ContainsFunc(env.Args, func(word string) bool { return strings.HasPrefix(word, cobra.ShellCompRequestCmd) })
}
