package inboxcmd

import (
	"cmp"
	"context"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/ruleflags"
)

// rehearse prints what rules make of the newest items (ASK-5). Without rules, it uses those of the
// subscription with the name, after the change.
func (f *subscribeFlags) rehearse(ctx context.Context, env *cli.Env, wanted *subscriptionName, rules *inbox.Rules, change ruleflags.Change) error {
	if rules == nil && wanted.name == "" {
		return cli.Usage("add --queue QUEUE, or name a subscription", "--dry-run has no rules to try")
	}
	return env.WithService(ctx, service.Command, func(s *service.Service) error {
		name, err := wanted.freeName(ctx, s.Inbox)
		if err == nil && f.recipe.renew {
			rules, err = renewedRules(ctx, s.Inbox, name)
		}
		if err != nil {
			return err
		}
		replacesAll := rules != nil
		if !replacesAll {
			stored, err := storedRulesToTry(ctx, env, s, name)
			if err != nil {
				return err
			}
			rules = new(change.Apply(stored))
		}
		done, err := s.Rehearse(ctx, name, *rules, replacesAll)
		if err != nil {
			return f.withExpressionFlag(err)
		}
		if replacesAll && f.as != "" {
			if err := s.RehearseJoin(ctx, env.Advice(), name, f.as, *rules); err != nil {
				return wanted.withRecipe(err)
			}
		}

		_ = env.NoteAbsent(ctx) // the rehearsal has just reached the database
		printTrials(env, done)
		if err := env.Flush(); err != nil { // so that the notes follow the items
			return err
		}
		env.Notes(append(done.Notes, done.Summary()+"; nothing was stored"))
		return nil
	})
}

// storedRulesToTry returns the rules of a subscription, or an error if it is missing or cannot be used.
func storedRulesToTry(ctx context.Context, env *cli.Env, s *service.Service, name string) (inbox.Rules, error) {
	sub, exists, err := s.Inbox.Subscription(ctx, name)
	switch {
	case err != nil:
		return inbox.Rules{}, err
	case !exists:
		return inbox.Rules{}, newNoSubscriptionError(ctx, env, s.Inbox, name)
	case sub.Broken != "":
		return inbox.Rules{}, cli.Usage("add --queue to try other rules", "the subscription %q cannot be used: %s", name, sub.Broken)
	}
	return sub.Rules, nil
}

func printTrials(env *cli.Env, done service.Rehearsal) {
	t := cli.Table{Head: []string{"ITEM", "RESULT", "OUTPUT"}, Prose: []int{2}}
	for _, trial := range done.Trials {
		if !env.Tabular() {
			env.PrintResult(trial, "%d\t%s\t%s\n", trial.Item, trial.Result, domain.Escape(cmp.Or(trial.Error, trial.Text)))
			continue
		}
		output, notes := cli.Excerpt(trial.Text), []string(nil)
		if trial.Text == "" {
			output = "nothing for " + cli.PayloadExcerpt(trial.Payload)
		}
		if trial.Error != "" {
			notes = []string{"error: " + domain.Escape(trial.Error)}
		}
		t.Rows = append(t.Rows, []string{number(trial.Item), strings.ReplaceAll(trial.Result, "_", " "), output})
		t.Notes = append(t.Notes, notes)
	}
	env.PrintTable(t)
}
