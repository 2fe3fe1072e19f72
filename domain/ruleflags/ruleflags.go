// Package ruleflags formats a subscription's rules as subscribe flags, changes individual rules, and detects rules that
// their author probably did not intend (ASK-1, SURE-1).
//
// This package is not covered by the guides and may change in any release.
package ruleflags

import (
	"slices"
	"strconv"
	"strings"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Flag is a rule expressed as a subscribe flag. Name has no leading dashes.
type Flag struct{ Name, Value string }

const orderByKey = "order-by-key"

// IsSwitch reports whether the flag takes no value on a command line. Its Value is "true" or "false".
func (f Flag) IsSwitch() bool { return f.Name == orderByKey || f.Name == "here" }

// Of returns the flags for the rules that differ from the defaults, excluding the queue.
func Of(rules inbox.Rules) []Flag {
	defaults := all(inbox.DefaultRules(rules.Queue))
	return slices.DeleteFunc(all(rules), func(f Flag) bool { return slices.Contains(defaults, f) })
}

// Names returns the names of all flags that set rules, excluding the queue.
func Names() (names []string) {
	for _, f := range all(inbox.Rules{}) {
		names = append(names, f.Name)
	}
	return names
}

func all(r inbox.Rules) []Flag {
	dashed := strings.NewReplacer("_", "-").Replace
	return []Flag{
		{"share", string(r.Share)}, {"consume", dashed(string(r.Consume))}, {"lease", duration(r.Lease)},
		{"max-attempts", strconv.FormatInt(r.MaxAttempts, 10)}, {"select", dashed(string(r.Select))},
		{"limit", strconv.FormatInt(r.Limit, 10)}, {"every", duration(r.Every)}, {"start", string(r.Start)},
		{orderByKey, strconv.FormatBool(r.OrderByKey)}, {"filter", r.Filter}, {"template", r.Template},
	}
}

// duration writes seconds in the largest unit that divides them.
func duration(seconds int64) string {
	for _, unit := range []struct {
		seconds int64
		letter  string
	}{{86400, "d"}, {3600, "h"}, {60, "m"}} {
		if seconds%unit.seconds == 0 {
			return strconv.FormatInt(seconds/unit.seconds, 10) + unit.letter
		}
	}
	return strconv.FormatInt(seconds, 10) + "s"
}

// Reset returns the flags for the rules that are set in before but are back at their defaults in after.
func Reset(before, after inbox.Rules) []Flag {
	kept := Of(after)
	return slices.DeleteFunc(Of(before), func(old Flag) bool {
		return slices.ContainsFunc(kept, func(f Flag) bool { return f.Name == old.Name })
	})
}

// WithoutEffect returns the lease settings that are set even though no pull grants a lease, and the flags that would
// make them take effect. Both are empty if there are no such rules.
func WithoutEffect(rules inbox.Rules) (idle, missing []Flag) {
	if rules.Share != inbox.One {
		missing = append(missing, Flag{"share", "one"})
	}
	if rules.Consume != inbox.OnAck {
		missing = append(missing, Flag{"consume", "on-ack"})
	}
	idle = slices.DeleteFunc(Of(rules), func(f Flag) bool { return f.Name != "lease" && f.Name != "max-attempts" })
	if len(idle) == 0 || len(missing) == 0 {
		return nil, nil
	}
	return idle, missing
}

// Words returns flags as the words of a command line.
func Words(flags []Flag) (words []string) {
	for _, f := range flags {
		switch {
		case !f.IsSwitch():
			words = append(words, "--"+f.Name, f.Value)
		case f.Value == "true":
			words = append(words, "--"+f.Name)
		default:
			words = append(words, "--"+f.Name+"=false")
		}
	}
	return words
}

// Queue returns the flag that names a queue.
func Queue(name string) Flag { return Flag{"queue", name} }

// Leasing returns the flags that make a subscription lease its items.
func Leasing() []Flag { return []Flag{{"share", "one"}, {"consume", "on-ack"}} }
