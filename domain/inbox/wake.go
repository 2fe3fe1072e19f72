package inbox

import (
	"encoding/json"
	"slices"
)

// Each wake-up costs a model request, so wake-ups are rate-limited. They are at least WakePause milliseconds apart, and
// no more than MaxWakes occur within WakeHour milliseconds (WAKE-6).
const (
	WakePause = 3_000
	WakeHour  = 3_600_000
	MaxWakes  = 60
)

// NextWake returns the earliest time, now or later, at which waiting mail may wake an idle session. All times are Unix
// milliseconds. woken holds the times of the session's earlier wake-ups. Any that are later than now are ignored,
// because the clock must have been set back.
//
// If message is true, the mail is a message to the session's agent and wakes it immediately. Other items wait until the
// interval every has passed since the last wake-up. Nothing wakes a session twice within WakePause, or more than
// MaxWakes times within WakeHour.
func NextWake(woken []int64, now int64, message bool, every int64) int64 {
	past := slices.DeleteFunc(slices.Sorted(slices.Values(woken)), func(at int64) bool { return at > now })
	next := now
	if len(past) > 0 {
		pause := int64(WakePause)
		if !message {
			pause = max(pause, every)
		}
		next = max(next, past[len(past)-1]+pause)
	}
	if len(past) >= MaxWakes {
		next = max(next, past[len(past)-MaxWakes]+WakeHour)
	}
	return next
}

// WatchQueue is the queue that the poller (tundish watch) publishes to.
const WatchQueue = "github-watch"

// Wakes reports whether an item should wake an idle session, which costs a model request. It is false only for an item
// in [WatchQueue] whose payload has "wake":false. The session receives such an item with its next delivery (WAKE-8).
func (i Item) Wakes() bool {
	news := struct {
		Wake bool `json:"wake"`
	}{Wake: true}
	return i.Queue != WatchQueue || json.Unmarshal(i.Payload, &news) != nil || news.Wake
}
