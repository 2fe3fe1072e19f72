package ruleflags

import (
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Join is a call that adds a subscriber to an existing subscription and replaces all of its rules (CMD-2.13).
type Join struct {
	Stored inbox.Rules
	Next   inbox.Rules // the rules after the call
	Named  []string    // the flag names of the rules that the call specified
	IsNew  bool        // the subscriber is not subscribed yet
}

// Unasked returns the stored and the new share and consume settings if the call would add a subscriber and change those
// settings without specifying them. Such a call must be rejected, because it changes who receives an item, or when an
// item is done, for every subscriber. For any other call, both results are empty.
func (j Join) Unasked() (stored, next []Flag) {
	if !j.IsNew {
		return nil, nil
	}
	after := mode(j.Next)
	for i, before := range mode(j.Stored) {
		if before != after[i] && !slices.Contains(j.Named, before.Name) {
			stored, next = append(stored, before), append(next, after[i])
		}
	}
	return stored, next
}

// Replacing returns the flags for a call that has the same effect as j but is explicit enough to be accepted.
func (j Join) Replacing() []Flag { return replacing(j.Next) }

// Keeping returns the flags for a call that sets only the queue and the rules that j specifies. If those rules are
// already stored or conflict with the other rules, it returns no flags, so that the call only adds the subscriber.
// Unless needsQueue is set, a call on the same queue omits unchanged rules.
func (j Join) Keeping(needsQueue bool) []Flag {
	kept := Change{Names: j.Named, Values: j.Next}.Apply(j.Stored)
	kept.Queue = j.Next.Queue
	switch {
	case kept == j.Stored || kept.Check() != nil:
		return nil
	case needsQueue || kept.Queue != j.Stored.Queue:
		return replacing(kept)
	}
	stored := all(j.Stored)
	return slices.DeleteFunc(all(kept), func(f Flag) bool { return slices.Contains(stored, f) })
}

// replacing returns the flags that replace all rules. They name share and consume, even at their defaults.
func replacing(rules inbox.Rules) []Flag {
	named := mode(rules)
	others := slices.DeleteFunc(Of(rules), func(f Flag) bool { return slices.Contains(named, f) })
	return slices.Concat([]Flag{Queue(rules.Queue)}, named, others)
}

// mode returns the rules that say who gets an item, and when it is done.
func mode(rules inbox.Rules) []Flag {
	return slices.DeleteFunc(all(rules), func(f Flag) bool { return f.Name != "share" && f.Name != "consume" })
}
