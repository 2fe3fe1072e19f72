package ruleflags

import (
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Change sets some rules of a subscription and keeps its queue and its other rules (CMD-2.7).
type Change struct {
	Names  []string    // the flags of the rules to set
	Values inbox.Rules // its other fields are ignored
}

// NonZero returns the change that sets each rule that is nonzero in values.
func NonZero(values inbox.Rules) Change {
	change, zeros := Change{Values: values}, all(inbox.Rules{})
	for i, f := range all(values) {
		if f != zeros[i] {
			change.Names = append(change.Names, f.Name)
		}
	}
	return change
}

// WithDefaults sets each zero rule to its default.
func WithDefaults(rules inbox.Rules) inbox.Rules {
	return NonZero(rules).Apply(inbox.DefaultRules(rules.Queue))
}

// Apply returns the rules after the change. It does not check them.
func (c Change) Apply(r inbox.Rules) inbox.Rules {
	for _, name := range c.Names {
		switch name {
		case "share":
			r.Share = c.Values.Share
		case "consume":
			r.Consume = c.Values.Consume
		case "lease":
			r.Lease = c.Values.Lease
		case "max-attempts":
			r.MaxAttempts = c.Values.MaxAttempts
		case "select":
			r.Select = c.Values.Select
		case "limit":
			r.Limit = c.Values.Limit
		case "every":
			r.Every = c.Values.Every
		case "start":
			r.Start = c.Values.Start
		case orderByKey:
			r.OrderByKey = c.Values.OrderByKey
		case "filter":
			r.Filter = c.Values.Filter
		case "template":
			r.Template = c.Values.Template
		}
	}
	return r
}

// SetsOrder reports whether the change turns order by key on or off.
func (c Change) SetsOrder() bool { return slices.Contains(c.Names, orderByKey) }

// Flags returns the rules that the change sets to something other than their defaults.
func (c Change) Flags() []Flag { return Of(c.Apply(inbox.DefaultRules(""))) }

// Restoring returns the flags that restore the rules that were reset in after, including before's share setting.
func Restoring(before, after inbox.Rules) []Flag {
	flags := Reset(before, after)
	if excludesSharing := after.Select != inbox.SinceLastRead; excludesSharing && before.Share == inbox.One {
		flags = append(flags, Flag{"select", "since-last-read"})
	}
	return flags
}
