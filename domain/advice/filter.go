package advice

import (
	"fmt"
	"strings"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/quote"
	"github.com/tundish-go/tundish/domain/ruleflags"
)

// maxShownFilterBytes is the longest filter that an error shows whole.
const maxShownFilterBytes = 1000

// NewOtherFilterError returns the error for a worker whose filter differs from its subscription's filter (LIB-2.12).
func (c Caller) NewOtherFilterError(stored inbox.Subscription, subscriber, filter string) error {
	remedy := "to add a kind of job, give it a subscription of its own, with a filter that matches only that kind; " +
		"to change the filter, " + c.changeFilter(stored, subscriber, filter)

	return &domain.Error{
		Code: domain.Invalid,
		Text: fmt.Sprintf("the subscription %q has %s, but this worker has %s, and a worker never changes its subscription's filter",
			stored.Name, describeFilter(stored.Rules.Filter), describeFilter(filter)),
		Remedy: remedy,
	}
}

// changeFilter tells the caller how to give a subscription another filter, and keep its other rules.
func (c Caller) changeFilter(sub inbox.Subscription, subscriber, filter string) string {
	if filter == "" {
		return "run " + c.RemoveRules(sub.Name, sub.Rules, "filter")
	}
	if len(filter) > maxShownFilterBytes || c.Language == Shell && strings.ContainsAny(filter, "\n\t") {
		filter = "FILTER"
	}
	flags := []ruleflags.Flag{{Name: "filter", Value: filter}}

	// Go must name the queue, which resets the other rules unless a worker has started on the subscription (CMD-2.15).
	if c.Language == Go {
		sub.Rules.Filter = filter
		flags = ruleflags.Join{Next: sub.Rules}.Replacing()
	}
	return c.Choose("call ", "run ", "call ") + c.Subscribe(sub.Name, subscriber, flags...)
}

// FilterMistakes describes a filter that compiles, but may skip every job or accept every job (LIB-2.16).
type FilterMistakes struct {
	Filter     string
	Assigns    bool   // it uses = where a condition is expected
	StrayField string // a field that it reads although items do not have it, or ""
}

// Refusal returns the error for a worker that has this filter, or nil if the filter has no mistake.
func (m FilterMistakes) Refusal() error {
	cause, remedy := m.describe()
	if cause == "" {
		return nil
	}
	return domain.Invalidf(remedy, "%s", cause)
}

// StoredFilterRefusal returns the error for a worker whose subscription has the filter, or nil if it has no mistake.
func (c Caller) StoredFilterRefusal(subscription string, m FilterMistakes) error {
	cause, remedy := m.describe()
	if cause == "" {
		return nil
	}
	command := c.changeCommand(subscription, ruleflags.Flag{Name: "filter", Value: "FILTER"})
	return domain.Invalidf(remedy+"; to store the corrected filter, run "+command, "in the subscription %q, %s", subscription, cause)
}

func (m FilterMistakes) describe() (cause, remedy string) {
	switch {
	case m.Assigns:
		return describeFilter(m.Filter) + " has a single =, which is an assignment and always matches", "use == to compare"
	case m.StrayField != "":
		return fmt.Sprintf("%s reads the field %q, which items do not have", describeFilter(m.Filter), domain.Shorten(m.StrayField)),
			"read the field from .payload, which holds what was published, or delete that part of the filter"
	}
	return "", ""
}

func describeFilter(filter string) string {
	if filter == "" {
		return "no filter"
	}
	return fmt.Sprintf("the filter %#q", quote.Shorten(filter, maxShownFilterBytes))
}
