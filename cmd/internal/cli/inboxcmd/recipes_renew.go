package inboxcmd

import (
	"context"

	"github.com/spf13/pflag"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/recipes"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/ruleflags"
)

// checkRenew refuses the flags that --renew would ignore.
func checkRenew(flags *pflag.FlagSet) error {
	for _, name := range append(ruleflags.Names(), "queue", "recipe", "here", "print") {
		if flags.Changed(name) {
			return cli.Usage("leave one of them out", "--renew keeps the other rules, so it takes no --%s", name)
		}
	}
	return nil
}

// renewedRules returns a subscription's rules with the current version of its recipe (REC-6). It
// returns nil if the subscription does not exist, which Subscribe then reports.
func renewedRules(ctx context.Context, in *app.Internal, name string) (*inbox.Rules, error) {
	all, err := in.Overview(ctx)
	for _, sub := range all.Subscriptions {
		if sub.Subscription != name {
			continue
		}
		if rules, recipe := recipes.Renew(sub.Rules); recipe != "" {
			return &rules, err
		}
		return nil, &domain.Error{
			Code: domain.Invalid, Text: "the filter and the template of " + name + " are not those of a recipe",
			Remedy: "to replace its rules, give --recipe RECIPE in place of --renew",
		}
	}
	return nil, err
}
