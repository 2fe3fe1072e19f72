package ruleflags

import (
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Outcome holds the rules that a subscription has after a call that names a queue.
type Outcome struct {
	Rules      inbox.Rules
	KeepsRules bool   // the rules that the call omits keep their values, instead of returning to their defaults
	Kept       []Flag // those of them that differ from their defaults
}

// OnQueue returns the outcome of a call that names the queue c.Values.Queue along with the change. Such a call replaces
// all rules, unless a worker has started on the subscription and the queue stays the same (CMD-2.6, CMD-2.15). For a
// new subscription, stored is the zero value.
func (c Change) OnQueue(stored inbox.Subscription, hasWorker bool) Outcome {
	isSameQueue := stored.Rules.Queue == c.Values.Queue
	if !hasWorker || !isSameQueue || stored.Broken != "" {
		return Outcome{Rules: c.Apply(inbox.DefaultRules(c.Values.Queue))}
	}
	return Outcome{Rules: c.Apply(stored.Rules), KeepsRules: true, Kept: c.Omitted(stored.Rules)}
}

// Omitted returns the flags for the rules that differ from their defaults, and that the change does not name.
func (c Change) Omitted(rules inbox.Rules) []Flag {
	return slices.DeleteFunc(Of(rules), func(f Flag) bool { return slices.Contains(c.Names, f.Name) })
}

// Removing returns the flags that return the named rules to their defaults, along with any rule that is not valid
// without them. They are meant for a command without --queue (CMD-2.10).
func Removing(rules inbox.Rules, names ...string) []Flag {
	defaults := inbox.DefaultRules(rules.Queue)
	after := Change{Names: names, Values: defaults}.Apply(rules)
	if after.Share != inbox.One || after.Consume != inbox.OnAck {
		after.OrderByKey = false
	}
	if after.Select == inbox.Latest && after.Limit == 0 {
		after.Select = defaults.Select
	}

	before := all(rules)
	flags := slices.DeleteFunc(all(after), func(f Flag) bool { return slices.Contains(before, f) })
	if i := slices.IndexFunc(flags, func(f Flag) bool { return f.Name == "every" }); i >= 0 {
		flags[i].Value = "0" // with a unit, it would be refused as too short
	}
	return flags
}
