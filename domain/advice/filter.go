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
		"to change the filter, stop the old workers and " + c.changeFilter(stored, subscriber, filter)
	if stored.Rules.Filter == "" {
		remedy = "a deploy that creates the subscription each time must repeat the filter, or the filter is removed; " + remedy
	}

	return &domain.Error{
		Code: domain.Invalid,
		Text: fmt.Sprintf("the subscription %q has %s, but this worker has %s, and a worker never changes its subscription's filter",
			stored.Name, describeFilter(stored.Rules.Filter), describeFilter(filter)),
		Remedy: remedy,
	}
}

// changeFilter tells the caller how to give a subscription another filter, and keep its other rules.
func (c Caller) changeFilter(sub inbox.Subscription, subscriber, filter string) string {
	if len(filter) > maxShownFilterBytes || c.Language == Shell && strings.ContainsAny(filter, "\n\t") {
		filter = "FILTER"
	}
	flags := []ruleflags.Flag{{Name: "filter", Value: filter}}

	// Go can only replace all rules, and a call takes an empty filter as one that was left out (CMD-2.10).
	if c.Language == Go || c.Language == Call && filter == "" {
		sub.Rules.Filter = filter
		flags = ruleflags.Join{Next: sub.Rules}.Replacing()
	}
	return c.Choose("call ", "run ", "call ") + c.Subscribe(sub.Name, subscriber, flags...)
}

// NewStrayFieldError returns the error for a worker's filter that reads a nonexistent item field (LIB-2.16).
func NewStrayFieldError(filter, field string) error {
	return domain.Invalidf("read the field from .payload, which holds what was published, or delete that part of the filter",
		"%s reads the field %q, which items do not have", describeFilter(filter), domain.Shorten(field))
}

// NewAssignmentError returns the error for a worker's filter that uses = instead of == (LIB-2.16).
func NewAssignmentError(filter string) error {
	return domain.Invalidf("use == to compare", "%s has a single =, which is an assignment and always matches", describeFilter(filter))
}

func describeFilter(filter string) string {
	if filter == "" {
		return "no filter"
	}
	return fmt.Sprintf("the filter %#q", quote.Shorten(filter, maxShownFilterBytes))
}
