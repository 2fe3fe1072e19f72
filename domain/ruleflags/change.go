package ruleflags

import (
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Change sets some of a subscription's rules, leaving its queue and its other rules unchanged (CMD-2.7).
type Change struct {
	Names  []string    // the flag names of the rules to set
	Values inbox.Rules // the new values; fields not listed in Names are ignored
}

// NonZero returns a change that sets every rule that is nonzero in values.
func NonZero(values inbox.Rules) Change {
	change, zeros := Change{Values: values}, all(inbox.Rules{})
	for i, f := range all(values) {
		if f != zeros[i] {
			change.Names = append(change.Names, f.Name)
		}
	}
	return change
}

// WithDefaults returns rules with each zero field set to its default.
func WithDefaults(rules inbox.Rules) inbox.Rules {
	return NonZero(rules).Apply(inbox.DefaultRules(rules.Queue))
}

// Apply returns the rules after the change. It does not validate them.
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

// Restoring returns the flags needed to restore the rules in before that were reset in after, including the share
// setting.
func Restoring(before, after inbox.Rules) []Flag {
	flags := Reset(before, after)
	if excludesSharing := after.Select != inbox.SinceLastRead; excludesSharing && before.Share == inbox.One {
		flags = append(flags, Flag{"select", "since-last-read"})
	}
	return flags
}
