package history

import (
	"slices"
	"strings"
	"time"
)

// noticeDelay is how long after a wake-up its notice may reach the session.
const noticeDelay = time.Minute

// Condense merges the entries that describe the same thing (LOG-1.4). The event file is
// append-only, so a process that learns more about an event stores a second one. The entries must
// be in order, and have no Mail yet.
func Condense(entries []Entry) []Entry {
	type branch struct{ repo, name string }
	lastPush := map[branch]int{}   // an index of condensed
	lastWakeUp := map[string]int{} // likewise, by agent

	condensed := make([]Entry, 0, len(entries))
	for _, entry := range entries {
		switch {
		case entry.Kind == Pushed:
			pushedTo := branch{strings.ToLower(entry.Repo), entry.Branch}
			if i, found := lastPush[pushedTo]; found && condensed[i].Commit == entry.Commit {
				condensed[i] = condensed[i].creditedTo(entry)
				continue
			}
			lastPush[pushedTo] = len(condensed)
		case entry.Kind == Woken:
			lastWakeUp[entry.Agent] = len(condensed)
		case entry.Kind == Held:
			if i, found := lastWakeUp[entry.Agent]; found && condensed[i].wasFor(entry) {
				continue
			}
		case entry.Kind == Delivered && entry.Reason == WithNotice:
			if i, found := lastWakeUp[entry.Agent]; found && condensed[i].ledTo(entry) {
				condensed[i].Items = entry.Items
				continue
			}
		}
		condensed = append(condensed, entry)
	}
	return condensed
}

// creditedTo returns the push e with the agent and the reason of a later entry for the same commit.
// If e's own session was seen to make the push, it returns e unchanged.
func (e Entry) creditedTo(later Entry) Entry {
	if e.Reason == Indirect {
		e.Agent, e.Reason = later.Agent, later.Reason
	}
	return e
}

// wasFor reports whether the wake-up e was for the mail of a Held entry. Mail stays unread until the
// notice arrives, and in that moment the waiter finds it blocked by its own wake-up. A waiter that
// prints the mail ends, so a slow sender finds none.
func (e Entry) wasFor(held Entry) bool {
	isOwnEffect := slices.Contains([]string{heldBatched, heldBusy, heldRateLimit, heldNoWaiter}, held.Reason)
	return isOwnEffect && len(held.Items) > 0 && slices.Equal(held.Items, e.Items) && held.At.Sub(e.At) < noticeDelay
}

// ledTo reports whether the wake-up e caused a delivery. A wake-up by a notice records only the
// first item, and a session that is in a turn gets the notice late.
func (e Entry) ledTo(delivery Entry) bool {
	return len(e.Items) > 0 && slices.Contains(delivery.Items, e.Items[0]) && delivery.At.Sub(e.At) < noticeDelay
}
