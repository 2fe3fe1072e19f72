package jobs

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain/inbox"
)

// explain returns a delivery's state as sentences. They name no time of day, because only the front end
// knows the time zone.
func (f Facts) explain(d Delivery) string {
	text := f.explainState(d)
	if IsPaused(f.Subscription) && (d.State == Waiting || d.State == Retrying) {
		text += " The subscription is paused."
	}
	if d.State == Retrying && f.ExpiresBeforeRetry() {
		text += " It expires before its retry, so no pull delivers it again."
	}
	if d.State == Dead && !d.CanRetry {
		text += " It has expired too, so no pull delivers it even if it is unparked."
	}
	if d.State == Dead && f.KeyHolder != 0 {
		text += " It holds up the later jobs with its key until it is unparked or acked."
	}
	if f.Filter.IsUntried {
		text += " There was no time to try the filter on it."
	}
	return text
}

func (f Facts) explainState(d Delivery) string {
	attempt := fmt.Sprintf("%d of %d", d.Attempts, f.Subscription.Rules.MaxAttempts)
	switch d.State {
	case Done:
		return d.Owner + " has acked it."
	case Dead:
		return fmt.Sprintf("It is dead, because attempt %d was its last.", d.Attempts) + f.explainLastAttempt()
	case Running:
		return d.Owner + " has leased it, for attempt " + attempt + "."
	case Retrying:
		return explainRetry(d, attempt)
	case Broken:
		return "The subscription delivers nothing, because its rules cannot be used."
	case FilterError:
		return "The filter fails on it, so pulls skip it." + f.earlierFilterCaveat()
	case Rejected:
		return "The filter rejects it." + f.earlierFilterCaveat()
	case Expired:
		return "It has expired, so no pull delivers it any more."
	case Skipped:
		return "The workers are past it, and it has no lease or ack. It was skipped by --start new, a seek or earlier rules."
	case Passed:
		return f.explainPassed(d)
	}
	return f.explainWaiting(d)
}

// explainLastAttempt says how the last attempt of a dead job ended, unless its error does.
func (f Facts) explainLastAttempt() string {
	cause, isRecorded := f.History.OfAttempt(*f.Lease)
	switch {
	case !isRecorded:
		return " There is no record of how that attempt ended."
	case cause.Kind == inbox.LeaseLost:
		return " " + cause.Owner + " neither acked it nor gave it back, so that worker may have crashed."
	}
	return ""
}

func explainRetry(d Delivery, attempt string) string {
	switch {
	case d.PostponedAgainAt != 0:
		return "Its handler has postponed it repeatedly. That uses no attempts, so it can go on indefinitely."
	case d.Postponed != "":
		return "Its handler has postponed it, which does not count as an attempt."
	case d.Attempts == 0:
		return "A worker had already begun it, so some of its work may be done. It waits for the next pull, with all of its attempts left."
	case d.Owner != "":
		return "The lease of " + d.Owner + " ended without an ack, in attempt " + attempt + "."
	}
	return "It was given back after attempt " + attempt + "."
}

// earlierFilterCaveat says that the present filter need not be the one that a reader has applied.
func (f Facts) earlierFilterCaveat() string {
	if passed, _ := f.subscribers(); len(passed) == 0 && !f.isPassed() {
		return ""
	}
	return " This is the present filter; what an earlier one did is not recorded."
}

func (f Facts) explainPassed(d Delivery) string {
	rules := f.Subscription.Rules
	causes := []string{"a seek"}
	if rules.Start == inbox.StartNew {
		causes = append(causes, "--start new")
	}
	if rules.Select != inbox.SinceLastRead {
		causes = append(causes, "a newer item")
	}
	if f.Item.Expired(f.Now) {
		causes = append(causes, "its expiry")
	}

	who := "The subscription is"
	if rules.Share == inbox.All {
		who = subject(d.PassedBy, "is", "are")
	}

	text := who + " past it. It was delivered, unless it was skipped because of " + strings.Join(causes, ", ") + " or earlier rules."
	hasGotItems := func(b inbox.Binding) bool { return b.LastPull != 0 && slices.Contains(d.PassedBy, b.Subscriber) }
	if rules.Share == inbox.All && rules.Start == inbox.StartNew && !slices.ContainsFunc(f.Bindings, hasGotItems) {
		text = who + " past it, without any delivery since subscribing. --start new skips the items that were published before that."
	}
	if rules.Consume == inbox.OnAck {
		text += " Nobody has acked it."
	}
	return text
}

func (f Facts) explainWaiting(d Delivery) string {
	if d.Behind != 0 {
		return fmt.Sprintf("It waits behind job %d, which has the same key.", d.Behind)
	}
	if len(d.WaitsFor) == 0 {
		return "The subscription has no subscriber who could pull it."
	}

	rules := f.Subscription.Rules
	text := subject(d.WaitsFor, "has", "have") + " not pulled it yet."
	if len(d.PassedBy) > 0 {
		text += " " + subject(d.PassedBy, "is", "are") + " past it."
	}
	if rules.Select != inbox.SinceLastRead {
		text += " A newer item may take its place."
	}
	if rules.Every > 0 {
		text += fmt.Sprintf(" Hooks and pull --due deliver at most once in %d seconds.", rules.Every)
	}
	return text
}

// subject returns some names, followed by the form of a verb that agrees with them.
func subject(names []string, singular, plural string) string {
	const most = 4
	last := len(names) - 1
	switch {
	case last == 0:
		return names[0] + " " + singular
	case len(names) > most:
		return fmt.Sprintf("%s and %d others %s", strings.Join(names[:most-1], ", "), len(names)-most+1, plural)
	}
	return strings.Join(names[:last], ", ") + " and " + names[last] + " " + plural
}
