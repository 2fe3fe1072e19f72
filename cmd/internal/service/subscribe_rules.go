package service

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/ruleflags"
)

// ruleNotes returns the notes about rules that do something else than their author probably meant
// (SURE-1). Call it before they are stored. After an error there are simply fewer notes.
func (s *Service) ruleNotes(ctx context.Context, request app.Subscribe, isRehearsal bool) []string {
	if request.Rules == nil {
		return nil
	}
	rules := *request.Rules
	all, _ := ReadDirectory(ctx, s.Inbox)
	notes := []string{idleRulesNote(rules, s.spellRules)}
	old, exists := all.Subscription(request.Name)
	isSameQueue := exists && old.Rules.Queue == rules.Queue
	if !isSameQueue || isRehearsal {
		notes = append(notes, emptyQueueNote(rules.Queue, all.queuesWithItems()))
	}
	if named, isSubscription := all.Subscription(rules.Queue); isSubscription && named.Broken == "" && !slices.Contains(all.QueueNames(), rules.Queue) {
		notes = append(notes, mistakenSubscriptionNote(named))
	}

	if reset := ruleflags.Reset(old.Rules, rules); exists && old.Broken == "" && len(reset) > 0 {
		verb := "are back at"
		if isRehearsal {
			verb = "would return to"
		}
		notes = append(notes, fmt.Sprintf("rules of %s that were not repeated %s their defaults; to keep them, add: %s", request.Name, verb, s.spellRules(reset)))
	}
	keepsPosition := rules.Share == inbox.One || slices.Contains(all.SubscribersOf(request.Name), request.Subscriber)
	if isSameQueue && keepsPosition && rules.Start == inbox.StartNew && old.Rules.Start != inbox.StartNew {
		start := s.spellRules([]ruleflags.Flag{{Name: "start", Value: "new"}})
		notes = append(notes, start+" moves no existing position; tundish seek with --to new skips the backlog")
	}
	return slices.DeleteFunc(notes, func(note string) bool { return note == "" })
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
	if s.options.Mode != Server {
		return shellFlags(flags)
	}
	arguments := make([]string, len(flags))
	for i, f := range flags {
		if !f.IsSwitch() {
			f.Value = domain.JSON(f.Value)
		}
		arguments[i] = strings.ReplaceAll(f.Name, "-", "_") + " " + f.Value
	}
	return strings.Join(arguments, ", ")
}
