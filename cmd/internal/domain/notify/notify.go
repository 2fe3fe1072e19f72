// Package notify decides when the user is notified of something that needs them, within a rate
// limit and with retries (NOTIFY-2). Start with [Memory.Next].
package notify

import (
	"fmt"
	"maps"
	"slices"
)

const (
	// Burst is how many notifications may be sent at once. After that, one is allowed per Pause.
	Burst = 10
	// Pause is the number of seconds between notifications once a burst is used up.
	Pause = 60

	newsSeconds    = 3600           // a message older than this causes no notification; see IsNews
	onceSeconds    = 30 * 24 * 3600 // seconds for which an entry with Once is remembered
	flickerSeconds = 3600           // seconds for which an entry with Flickers is remembered

	// These are the seconds before the first retry, and the longest wait between two retries. Each
	// wait is four times as long as the previous one.
	firstRetry   = 15
	longestRetry = 1800
	// quickRetries is how many retries the notifier process stays alive for after the last session
	// has closed. Together they take five minutes.
	quickRetries = 3
)

// Entry is something that needs the user's attention. The caller passes the current list of entries
// to each call of [Memory.Next].
type Entry struct {
	Key  string // identifies the entry for as long as it is listed
	Text string
	Link string // the page of the pull request or the commit; may be empty
	Sent int64  // when a message was sent, in Unix seconds, if no agent is waiting on it; otherwise 0
	Once bool   // the entry is not notified again if it returns to the list within onceSeconds
	// Flickers is set if the entry can leave the list and return although nothing new has happened.
	// It is new again only after it has stayed away for about flickerSeconds.
	Flickers bool
	// Group is shared by entries that have one cause. They get one notification, and no other for as long
	// as any of them is listed.
	Group string
	// ToldSince is set for a plain stop. It is not news if the user has been called to Agent for something
	// else since that Unix second (SEE-8.4).
	ToldSince int64
	// IsEarly is set for a plain stop that is not due yet, but that another notification may tell of meanwhile.
	// It is also set for an entry that waits for the user to stop typing.
	IsEarly bool
	// HoldsAgent is set for a dialog, which calls the user to Agent for as long as it is listed.
	HoldsAgent bool

	Agent, Topic string // recorded in the history in place of Text, because the history stores no mail
}

// Notification is one run of the user's notification command.
type Notification struct {
	Text    string
	Entries []Entry // the entry that Text describes, followed by those that it only counts
}

// Retry is the state of an entry whose notification has failed.
type Retry struct {
	Failures int   `json:"failures"`
	Due      int64 `json:"due"` // Unix second of the next try; 0 once that has begun
}

// Memory records which notifications have been sent. It is stored as JSON, and its zero value means
// none.
type Memory struct {
	Notified    map[string]int64 `json:"told"`                 // by key: Entry.Sent of each notified entry
	FullBurstAt int64            `json:"rested"`               // Unix second from which a whole Burst is allowed again
	Retries     map[string]Retry `json:"retries,omitempty"`    // by key
	Remembered  map[string]int64 `json:"remembered,omitempty"` // by key: when an entry with Once was notified, one with Flickers was listed, or the user was called to an agent
}

// Equal reports whether two memories are the same.
func (m Memory) Equal(other Memory) bool {
	sameEntries := maps.Equal(m.Notified, other.Notified) && maps.Equal(m.Remembered, other.Remembered)
	return sameEntries && m.FullBurstAt == other.FullBurstAt && maps.Equal(m.Retries, other.Retries)
}

// Next returns the updated memory, and the notifications for the entries that are new or due for a
// retry. If the rate limit allows fewer notifications than there are such entries, the last
// notification ends with "(and N more)". If it allows none, the entries stay due. Each text begins
// with "tundish: ", so that no program mistakes it for an option or a file name.
func (m Memory) Next(entries []Entry, now int64) (_ Memory, notifications []Notification) {
	next := m.withoutExpired(now)

	var due []Entry
	for _, e := range entries {
		isDue := m.carryOver(e, next, now)
		isDue = next.noteRelated(m, e, isDue, now) && !next.isCovered(e, due, now)
		if isDue && !e.IsEarly && !slices.ContainsFunc(due, func(other Entry) bool { return other.Key == e.Key }) {
			due = append(due, e)
		}
	}

	available := int((now + Burst*Pause - max(now, next.FullBurstAt)) / Pause)
	groups := byGroup(due)
	allowed := min(len(groups), available)
	if allowed == 0 {
		return next, nil
	}

	for _, e := range due {
		next.record(e, now)
		if retry, failed := next.Retries[e.Key]; failed {
			next.Retries[e.Key] = Retry{Failures: retry.Failures}
		}
	}
	next.FullBurstAt = max(now, next.FullBurstAt) + int64(allowed)*Pause
	return next, condense(groups, allowed)
}

// carryOver copies what m knows about a listed entry into the maps of next, and reports whether the
// entry is new or due for a retry.
func (m Memory) carryOver(e Entry, next Memory, now int64) (isDue bool) {
	_, wasNotified := m.Notified[e.Key]
	rememberedAt, isRemembered := next.Remembered[e.Key]
	isBackSoon := e.Flickers && now-rememberedAt < flickerSeconds
	isKnown := wasNotified || isRemembered && (e.Once || isBackSoon)
	if isKnown {
		next.Notified[e.Key] = e.Sent
	}
	retry, failed := m.Retries[e.Key]
	if failed {
		retry.Due = min(retry.Due, now+longestRetry)
		next.Retries[e.Key] = retry
	}
	// The time is renewed only now and then, because each change of the memory writes a file.
	hasReachedUser := isKnown && retry.Due == 0
	if e.Flickers && hasReachedUser && now-rememberedAt >= flickerSeconds/6 {
		next.Remembered[e.Key] = now
	}

	isNew := !isKnown && (e.Sent == 0 || IsNews(e.Sent, now))
	isRetryDue := retry.Due != 0 && retry.Due <= now
	return isNew || isRetryDue
}

// withoutExpired returns a copy of m with only the records that must be kept whether or not their
// entries are still listed. That includes the records of recent messages, because a message returns
// to the list if the user opens it again.
func (m Memory) withoutExpired(now int64) Memory {
	kept := Memory{
		Notified:    maps.Collect(maps.All(m.Notified)),
		FullBurstAt: min(m.FullBurstAt, now+Burst*Pause), // the clock may have gone back
		Retries:     map[string]Retry{},
		Remembered:  maps.Collect(maps.All(m.Remembered)),
	}
	maps.DeleteFunc(kept.Notified, func(_ string, sent int64) bool { return !IsNews(sent, now) })
	maps.DeleteFunc(kept.Remembered, func(_ string, notified int64) bool { return now-notified >= onceSeconds })
	return kept
}

// condense turns groups of entries into n notifications. There must be at least n groups.
func condense(groups [][]Entry, n int) (notifications []Notification) {
	for _, entries := range append(groups[:n-1:n-1], slices.Concat(groups[n-1:]...)) {
		text := "tundish: " + entries[0].Text
		if len(entries) > 1 {
			text += fmt.Sprintf(" (and %d more)", len(entries)-1)
		}
		notifications = append(notifications, Notification{Text: text, Entries: entries})
	}
	return notifications
}

// AfterFailure returns the memory after the command has failed for a notification. Its entries are
// retried for as long as they stay listed.
func (m Memory) AfterFailure(n Notification, now int64) Memory {
	m.Retries = maps.Collect(maps.All(m.Retries))
	m.Remembered, m.Notified = maps.Clone(m.Remembered), maps.Clone(m.Notified)
	for _, e := range n.Entries {
		delete(m.Remembered, e.Key)
		delete(m.Notified, e.Group)
		failures, wait := m.Retries[e.Key].Failures, int64(firstRetry)
		for i := 0; i < failures && wait < longestRetry; i++ {
			wait *= 4
		}
		m.Retries[e.Key] = Retry{Failures: failures + 1, Due: now + min(wait, longestRetry)}
	}
	return m
}

// RetriesSoon reports whether a retry is near enough for the notifier to keep running until then.
func (m Memory) RetriesSoon() bool {
	for _, retry := range m.Retries {
		if retry.Due != 0 && retry.Failures <= quickRetries {
			return true
		}
	}
	return false
}

// HoldsBack reports whether some entries still wait for the rate limit. m is the memory that Next has returned for them.
func (m Memory) HoldsBack(entries []Entry, now int64) bool {
	_, afterPause := m.Next(entries, now+Pause)
	return len(afterPause) > 0
}

// IsNews reports whether a message is recent enough for a notification. This age limit applies only
// to messages that no agent is waiting on. Both times are Unix seconds, and may come from different
// clocks.
func IsNews(sent, now int64) bool { return max(now-sent, sent-now) < newsSeconds }
