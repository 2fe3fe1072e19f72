package service

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/advice"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/ruleflags"
)

// ruleNotes returns the notes about rules that do something else than their author probably meant
// (SURE-1). all is the directory before they are stored.
func (s *Service) ruleNotes(all Directory, request app.Subscribe, isRehearsal bool) []string {
	rules := *request.Rules
	notes := []string{idleRulesNote(rules, s.spellRules)}
	old, exists := all.Subscription(request.Name)
	isSameQueue := exists && old.Rules.Queue == rules.Queue
	if !isSameQueue || isRehearsal {
		notes = append(notes, emptyQueueNote(rules.Queue, all.queuesWithItems()))
	}
	if named, isSubscription := all.Subscription(rules.Queue); isSubscription && named.Broken == "" && !slices.Contains(all.QueueNames(), rules.Queue) {
		notes = append(notes, mistakenSubscriptionNote(named))
	}

	keepsPosition := rules.Share == inbox.One || slices.Contains(all.SubscribersOf(request.Name), request.Subscriber)
	if isSameQueue && keepsPosition && rules.Start == inbox.StartNew && old.Rules.Start != inbox.StartNew {
		start := s.spellRules([]ruleflags.Flag{{Name: "start", Value: "new"}})
		notes = append(notes, start+" moves no existing position; tundish seek with --to new skips the backlog")
	}
	return slices.DeleteFunc(notes, func(note string) bool { return note == "" })
}

// resetNotes names the rules of old that a change omits, and that are at their defaults in after. old is the zero value
// for a new subscription.
func (s *Service) resetNotes(old inbox.Subscription, change ruleflags.Change, after inbox.Rules, verb string) []string {
	if old.Name == "" || old.Broken != "" {
		return nil
	}
	kept := ruleflags.Of(after)
	reset := slices.DeleteFunc(change.Omitted(old.Rules), func(f ruleflags.Flag) bool { return slices.Contains(kept, f) })
	if len(reset) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("rules of %s that were not repeated %s their defaults; to keep them, add: %s", old.Name, verb, s.spellRules(reset))}
}

// EmptyValueNotes returns a note for each rule that is still stored, although a call without a queue has given it an
// empty value. emptied has the names of those arguments (CMD-2.10).
func (s *Service) EmptyValueNotes(name string, emptied []string, stored inbox.Rules) (notes []string) {
	isSet := map[string]bool{
		"filter":       stored.Filter != "",
		"template":     stored.Template != "",
		"limit":        stored.Limit != 0,
		"order_by_key": stored.OrderByKey,
	}
	for _, argument := range emptied {
		if isSet[argument] {
			command := s.Inbox.Caller().RemoveRules(name, stored, strings.ReplaceAll(argument, "_", "-"))
			notes = append(notes, argument+" stays as it was; to remove it, run "+command)
		}
	}
	return notes
}

// NewSubscriberNotes is for a call that has changed some rules, and has bound its caller because it named no
// subscriber. It returns a note if the subscription has other subscribers, since the caller may never pull (CMD-2.12).
func (s *Service) NewSubscriberNotes(ctx context.Context, name, caller string) []string {
	all, _ := ReadDirectory(ctx, s.Inbox) // after an error there is simply no note
	others := slices.DeleteFunc(slices.Clone(all.SubscribersOf(name)), func(subscriber string) bool { return subscriber == caller })
	if len(others) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("%s is now a subscriber of %s, beside %s; to change only the rules, name one of its subscribers in the call; "+
		"if %[1]s will not pull, run %[4]s", caller, name, strings.Join(others, ", "), s.subscriberCommand("unsubscribe", name, caller))}
}

// idleRulesNote names the rules that have no effect, or returns "".
func idleRulesNote(rules inbox.Rules, spell func([]ruleflags.Flag) string) string {
	idle, missing := ruleflags.WithoutEffect(rules)
	if len(idle) == 0 {
		return ""
	}
	return fmt.Sprintf("%s has no effect without %s: no item is leased, so none is delivered again after a crash", spell(idle), spell(missing))
}

// spellRules writes rules as the user gives them: as flags in a shell, and as arguments of a call to a server.
func (s *Service) spellRules(flags []ruleflags.Flag) string {
	if !s.options.Mode.servesCalls() {
		return shellFlags(flags)
	}
	return advice.Caller{Language: advice.Call}.Rules(flags...)
}
