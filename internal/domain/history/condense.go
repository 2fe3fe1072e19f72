package history

import (
	"slices"
	"strings"
	"time"
)

// noticeDelay is how long after a wake-up its notice may reach the session.
const noticeDelay = time.Minute

// Condense joins the entries that tell of one thing (LOG-1.4). The file of events only grows, so a
// process that knows more than an earlier one stores a second event. The entries are in order, and
// have no Mail yet.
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

// creditedTo gives a push to the session that has claimed it later, unless the first one was seen to make it.
func (e Entry) creditedTo(later Entry) Entry {
	if e.Reason == Indirect {
		e.Agent, e.Reason = later.Agent, later.Reason
	}
	return e
}

// ledTo reports whether a delivery is the result of a wake-up. A wake-up by a notice knows only the
// first item, and a session that is in a turn gets the notice late.
func (e Entry) ledTo(delivery Entry) bool {
	return len(e.Items) > 0 && slices.Contains(delivery.Items, e.Items[0]) && delivery.At.Sub(e.At) < noticeDelay
}
