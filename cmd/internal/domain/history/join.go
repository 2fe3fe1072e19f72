package history

import (
	"fmt"
	"slices"
	"time"
)

// promptWakeUp is the longest time between a mail and a wake-up that are told as one entry. If the
// wake-up came later, the reader wants to know when.
const promptWakeUp = time.Minute

// JoinWakeUps moves each wake-up into the entry of its newest mail, if it followed that mail promptly
// and nothing else has happened to the agent in between (LOG-1.9). It is for people; programs get both
// entries. The entries must be in order, and are not changed.
func JoinWakeUps(entries []Entry) []Entry {
	entryOfMail := map[int64]int{}
	for i, entry := range entries {
		if tellsMail := entry.Kind == Message || entry.Kind.IsAboutBranch(); tellsMail && len(entry.Items) > 0 {
			entryOfMail[entry.Items[0]] = i
		}
	}

	joined := slices.Clone(entries)
	for i, wakeUp := range entries {
		if wakeUp.Kind != Woken || len(wakeUp.Items) == 0 || wakeUp.Cause != "" {
			continue
		}
		mail, found := entryOfMail[slices.Max(wakeUp.Items)]
		if !found || wakeUp.At.Sub(entries[mail].At).Abs() >= promptWakeUp {
			continue
		}
		// The poller records its mail after publishing it, so the wake-up can be the earlier entry.
		between := entries[min(i, mail)+1 : max(i, mail)]
		if !slices.ContainsFunc(between, func(e Entry) bool { return e.Agent == wakeUp.Agent && e.HasAgentAsSubject() }) {
			joined[mail].WakeUps = append(joined[mail].WakeUps, wakeUp.Event)
			joined[i] = Entry{}
		}
	}
	return slices.DeleteFunc(joined, func(e Entry) bool { return e.Kind == "" })
}

// wakeUpWords returns the end of the sentence of a mail that has woken somebody, or "".
func (e Entry) wakeUpWords() (words string) {
	for _, wakeUp := range e.WakeUps {
		words += "; " + wakeUp.Agent + " was woken"
		if earlier := len(wakeUp.Items) - 1; earlier > 0 {
			words += fmt.Sprintf(" with this and %d more", earlier)
		}
	}
	return words
}
