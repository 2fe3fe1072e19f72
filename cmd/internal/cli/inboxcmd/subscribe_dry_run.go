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

// rehearse prints what the rules would make of the newest items after the change (ASK-5).
func (f *subscribeFlags) rehearse(ctx context.Context, env *cli.Env, wanted *subscriptionName, change ruleflags.Change, namesQueue bool) error {
	if !namesQueue && wanted.name == "" {
		return cli.Usage("add --queue QUEUE, or name a subscription", "--dry-run has no rules to try")
	}
	return env.WithService(ctx, service.Command, func(s *service.Service) error {
		name, err := wanted.freeName(ctx, s.Inbox)
		if err != nil {
			return err
		}
		var done service.Rehearsal
		if namesQueue {
			done, err = s.RehearseOnQueue(ctx, name, f.as, change)
		} else {
			done, err = f.rehearseChange(ctx, env, s, name, change)
		}
		if err != nil {
			return f.withExpressionFlag(wanted.withRecipe(err))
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

// rehearseChange tries the stored rules of a subscription, after a change or with the current version of their recipe.
func (f *subscribeFlags) rehearseChange(ctx context.Context, env *cli.Env, s *service.Service, name string, change ruleflags.Change) (service.Rehearsal, error) {
	if f.recipe.renew {
		renewed, err := renewedRules(ctx, s.Inbox, name)
		if err != nil {
			return service.Rehearsal{}, err
		}
		if renewed != nil {
			return s.Rehearse(ctx, name, *renewed)
		}
	}
	stored, err := storedRulesToTry(ctx, env, s, name)
	if err != nil {
		return service.Rehearsal{}, err
	}
	return s.Rehearse(ctx, name, change.Apply(stored))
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
