package app

import (
	"slices"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// parseFailures validates the failures of an item, and returns them with all their details.
func (p *exportParser) parseFailures(line itemLine) ([]failureLine, error) {
	if p.version >= historyVersion {
		for _, f := range line.Failures {
			if _, isKnown := p.subscribers[f.Subscription]; !isKnown {
				return nil, malformed("a failure belongs to the unknown subscription %q", domain.Shorten(f.Subscription))
			}
		}
		return line.Failures, checkHistories(line.Failures)
	}

	var failures []failureLine
	for _, f := range line.Failures {
		hasLease := slices.ContainsFunc(line.Leases, func(l inbox.Lease) bool { return l.Subscription == f.Subscription })
		switch {
		case p.version < limitsVersion:
			return nil, malformed("an export of version %d has no failures", p.version)
		case f.failureDetails != failureDetails{}:
			return nil, malformed("an export of version %d has no histories of jobs", p.version)
		case !hasLease:
			return nil, malformed("there is a failure in the subscription %q, but no lease", domain.Shorten(f.Subscription))
		}

		f.failureDetails = soleErrorDetails()
		if hasText := f.failure(line.ID).Error != ""; hasText {
			failures = append(failures, f)
		}
	}
	return failures, nil
}

// checkHistories validates the failures of one item in all its subscriptions (CARE-8.4).
func checkHistories(failures []failureLine) error {
	last := map[string]failureLine{} // by subscription
	for _, f := range failures {
		if err := checkFailure(f); err != nil {
			return err
		}
		if before, hasEarlier := last[f.Subscription]; hasEarlier {
			if err := checkSuccession(before, f); err != nil {
				return err
			}
		}
		last[f.Subscription] = f
	}
	return nil
}

func checkFailure(f failureLine) error {
	kinds := []inbox.FailureKind{inbox.FailedWithError, inbox.Postponed, inbox.LeaseLost}
	switch {
	case !slices.Contains(kinds, f.Kind):
		return malformed("a failure has the kind %q, which is not one of %q", domain.Shorten(string(f.Kind)), kinds)
	case f.Number < 1 || !inRange(f.Number):
		return malformed("the number %d of a failure is out of range", f.Number)
	case f.Round < 1 || !inRange(f.Round):
		return malformed("the round %d of a failure is out of range", f.Round)
	case !inRange(f.Attempt):
		return malformed("the attempt %d of a failure is out of range", f.Attempt)
	case f.Owner != "":
		return inbox.CheckSubscriber(f.Owner)
	}
	return nil
}

// checkSuccession returns an error if the failure f cannot follow before in one history.
func checkSuccession(before, f failureLine) error {
	switch {
	case f.Number <= before.Number:
		return malformed("in the subscription %s, failure %d comes after failure %d", f.Subscription, f.Number, before.Number)
	case f.Round < before.Round:
		return malformed("in the subscription %s, round %d comes after round %d", f.Subscription, f.Round, before.Round)
	case f.Round > before.Round && !before.RoundEnded:
		return malformed("in the subscription %s, round %d begins although round %d has not ended", f.Subscription, f.Round, before.Round)
	case f.Round == before.Round && f.RoundEnded != before.RoundEnded:
		return malformed("in the subscription %s, the failures of round %d disagree on whether it has ended", f.Subscription, f.Round)
	}
	return nil
}
