// Package notify decides when a person is told that somebody is stuck on them (NOTIFY-2).
package notify

import (
	"fmt"
	"maps"
	"slices"
)

const (
	// Burst is how many notifications may come at once. After them, one comes each Pause.
	Burst = 10
	// Pause is in seconds.
	Pause = 60

	recent = 3600 // seconds for which a message is news
)

// Entry is one that waits for the person.
type Entry struct {
	Key  string // stays the same for as long as it waits
	Text string
	Sent int64 // Unix second of a message that blocks nobody; else 0
}

// Memory is what the person has been told. The zero value is for nothing.
type Memory struct {
	Told   map[string]int64 `json:"told"`   // Sent of each entry, by key
	Rested int64            `json:"rested"` // Unix second from which a whole Burst is allowed again
}

// Equal reports whether two memories are the same.
func (m Memory) Equal(other Memory) bool {
	return m.Rested == other.Rested && maps.Equal(m.Told, other.Told)
}

// Next returns the notifications for the entries that are new, and what to remember. If the rate
// limit allows too few, the last one counts the rest. If it allows none, they stay new. No text
// begins with a character that a program could take for an option or a file.
func (m Memory) Next(entries []Entry, now int64) (_ Memory, texts []string) {
	isNews := func(sent int64) bool { return max(now-sent, sent-now) < recent }
	next := Memory{Told: maps.Collect(maps.All(m.Told)), Rested: min(m.Rested, now+Burst*Pause)} // the clock may have gone back
	maps.DeleteFunc(next.Told, func(_ string, sent int64) bool { return !isNews(sent) })         // a recent message may be opened again
	var fresh []Entry
	for _, e := range entries {
		if _, told := m.Told[e.Key]; told {
			next.Told[e.Key] = e.Sent
		} else if (e.Sent == 0 || isNews(e.Sent)) && !slices.ContainsFunc(fresh, func(f Entry) bool { return f.Key == e.Key }) {
			fresh = append(fresh, e)
		}
	}
	allowed := min(len(fresh), int((now+Burst*Pause-max(now, next.Rested))/Pause))
	if allowed == 0 {
		return next, nil
	}
	for _, e := range fresh {
		next.Told[e.Key] = e.Sent
		texts = append(texts, "tundish: "+e.Text)
	}
	if more := len(fresh) - allowed; more > 0 {
		texts[allowed-1] += fmt.Sprintf(" (and %d more)", more)
	}
	next.Rested = max(now, next.Rested) + int64(allowed)*Pause
	return next, texts[:allowed]
}
