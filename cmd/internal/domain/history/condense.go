package history

import (
	"slices"
	"strings"
	"time"
)

// noticeDelay is the longest expected time between a wake-up and the arrival of its notice, the
// waiter's request that the host start a turn.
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
			if entry.Reason == WithNotice {
				entry.Kind, entry.Reason = Notice, ""
			}
		case entry.Kind == Held:
			if i, found := lastWakeUp[entry.Agent]; found && condensed[i].causedHold(entry) {
				continue
			}
		case entry.Kind == Delivered && entry.Reason == WithNotice:
			if i, found := lastWakeUp[entry.Agent]; found && condensed[i].ledTo(entry) {
				condensed[i].Kind = Woken
				condensed[i].Items = entry.Items
				condensed[i].Cause = entry.Cause
				condensed[i].Detail = entry.Detail
				continue
			}
		}
		condensed = append(condensed, entry)
	}
	return condensed
}

// creditedTo merges two entries for a push of the same commit. If no session was seen to make the
// push e, the result has the agent and the reason of the later entry. Otherwise it is e unchanged.
func (e Entry) creditedTo(later Entry) Entry {
	if e.Reason == Indirect {
		e.Agent, e.Reason = later.Agent, later.Reason
	}
	return e
}

// causedHold reports whether the entry held is only a side effect of the wake-up e, and so should not
// be shown. This happens in two ways. Mail stays unread until the wake-up's notice reaches the
// host, and meanwhile the waiter records it as blocked. And a waiter that prints the mail then
// exits, so a slow sender records that no waiter is running.
func (e Entry) causedHold(held Entry) bool {
	isOwnEffect := slices.Contains([]string{heldBatched, heldBusy, heldRateLimit, heldNoWaiter}, held.Reason)
	return isOwnEffect && len(held.Items) > 0 && slices.Equal(held.Items, e.Items) && held.At.Sub(e.At) < noticeDelay
}

// ledTo reports whether the wake-up e caused a delivery. Only e's first item is compared, because a
// wake-up by a notice records no others. The delivery may come up to noticeDelay later, because a
// session that is in a turn gets the notice late.
func (e Entry) ledTo(delivery Entry) bool {
	return len(e.Items) > 0 && slices.Contains(delivery.Items, e.Items[0]) && delivery.At.Sub(e.At) < noticeDelay
}
