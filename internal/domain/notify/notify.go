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

	recent  = 3600          // seconds for which a message is news
	onceFor = 7 * 24 * 3600 // seconds for which an entry with Once is remembered

	// The seconds before the first retry, and the most between two. Each is four times the one before.
	firstRetry   = 15
	longestRetry = 1800
	// promptRetries is how many retries keep the notifier running without a session. They take five minutes.
	promptRetries = 3
)

// Entry is one that waits for the person.
type Entry struct {
	Key  string // stays the same for as long as it waits
	Text string
	Sent int64 // Unix second of a message that blocks nobody; else 0
	Once bool  // it is not notified again if it leaves the list and returns within onceFor

	Agent, Topic string // for the history, which has no text of mail
}

// Notification is one run of the command.
type Notification struct {
	Text    string
	Entries []Entry // the one in its text, and those that it only counts
}

// Retry is what is known of an entry whose notification has failed.
type Retry struct {
	Failures int   `json:"failures"`
	Due      int64 `json:"due"` // Unix second of the next try; 0 once that has begun
}

// Memory is what the person has been told. The zero value is for nothing.
type Memory struct {
	Notified    map[string]int64 `json:"told"`                 // Sent of each entry, by key
	FullBurstAt int64            `json:"rested"`               // Unix second from which a whole Burst is allowed again
	Retries     map[string]Retry `json:"retries,omitempty"`    // by key
	Remembered  map[string]int64 `json:"remembered,omitempty"` // by key: when each entry with Once was notified
}

// Equal reports whether two memories are the same.
func (m Memory) Equal(other Memory) bool {
	sameTold := maps.Equal(m.Notified, other.Notified) && maps.Equal(m.Remembered, other.Remembered)
	return sameTold && m.FullBurstAt == other.FullBurstAt && maps.Equal(m.Retries, other.Retries)
}

// Next returns the notifications for the entries that are new or due for a retry, and what to
// remember. If the rate limit allows too few, the last one counts the rest. If it allows none, they
// stay due. No text begins with a character that a program could take for an option or a file.
func (m Memory) Next(entries []Entry, now int64) (_ Memory, notifications []Notification) {
	isNews := func(sent int64) bool { return IsNews(sent, now) }
	next := Memory{Notified: maps.Collect(maps.All(m.Notified)), Retries: map[string]Retry{}}
	next.FullBurstAt = min(m.FullBurstAt, now+Burst*Pause)                                   // the clock may have gone back
	maps.DeleteFunc(next.Notified, func(_ string, sent int64) bool { return !isNews(sent) }) // a recent message may be opened again
	next.Remembered = maps.Collect(maps.All(m.Remembered))
	maps.DeleteFunc(next.Remembered, func(_ string, notified int64) bool { return now-notified >= onceFor })

	var due []Entry
	for _, e := range entries {
		_, told := m.Notified[e.Key]
		if _, remembered := next.Remembered[e.Key]; remembered {
			told = true
		}
		if told {
			next.Notified[e.Key] = e.Sent
		}
		retry, failed := m.Retries[e.Key]
		if failed {
			retry.Due = min(retry.Due, now+longestRetry)
			next.Retries[e.Key] = retry
		}
		isNew, retryDue := !told && (e.Sent == 0 || isNews(e.Sent)), retry.Due != 0 && retry.Due <= now
		if (isNew || retryDue) && !slices.ContainsFunc(due, func(other Entry) bool { return other.Key == e.Key }) {
			due = append(due, e)
		}
	}
	allowed := min(len(due), int((now+Burst*Pause-max(now, next.FullBurstAt))/Pause))
	if allowed == 0 {
		return next, nil
	}

	for _, e := range due {
		next.Notified[e.Key] = e.Sent
		if e.Once {
			next.Remembered[e.Key] = now
		}
		if retry, failed := next.Retries[e.Key]; failed {
			next.Retries[e.Key] = Retry{Failures: retry.Failures}
		}
	}
	next.FullBurstAt = max(now, next.FullBurstAt) + int64(allowed)*Pause
	return next, condense(due, allowed)
}

// condense makes n notifications of at least as many entries.
func condense(entries []Entry, n int) (notifications []Notification) {
	for _, e := range entries[:n] {
		notifications = append(notifications, Notification{Text: "tundish: " + e.Text, Entries: []Entry{e}})
	}
	if last, more := &notifications[n-1], entries[n:]; len(more) > 0 {
		last.Text += fmt.Sprintf(" (and %d more)", len(more))
		last.Entries = append(last.Entries, more...)
	}
	return notifications
}

// AfterFailure returns what to remember after the command has failed. Its entries come again while they wait.
func (m Memory) AfterFailure(n Notification, now int64) Memory {
	m.Retries = maps.Collect(maps.All(m.Retries))
	m.Remembered = maps.Clone(m.Remembered)
	for _, e := range n.Entries {
		delete(m.Remembered, e.Key)
		failures, wait := m.Retries[e.Key].Failures, int64(firstRetry)
		for i := 0; i < failures && wait < longestRetry; i++ {
			wait *= 4
		}
		m.Retries[e.Key] = Retry{Failures: failures + 1, Due: now + min(wait, longestRetry)}
	}
	return m
}

// RetriesSoon reports whether a retry is near enough for the notifier to stay for it.
func (m Memory) RetriesSoon() bool {
	for _, retry := range m.Retries {
		if retry.Due != 0 && retry.Failures <= promptRetries {
			return true
		}
	}
	return false
}

// IsNews reports whether a message that blocks nobody is recent enough for a notification. Both times
// are Unix seconds, and may come from different clocks.
func IsNews(sent, now int64) bool { return max(now-sent, sent-now) < recent }
