package inbox

import (
	"encoding/json"
	"slices"
)

// Bounds of wake-ups: two times in milliseconds, and how many there are in an hour at
// most. Each wake-up costs a request to a model (WAKE-6).
const (
	WakePause = 3_000
	WakeHour  = 3_600_000
	MaxWakes  = 60
)

// NextWake answers when waiting mail may wake an idle session: now, or the first
// later time. Times are Unix times in milliseconds. woken holds the times at which
// the session was woken before. Those after now don't count: somebody has set the
// clock back since.
//
// A message to the session's agent wakes it at once. Other items wait until every
// milliseconds after the last wake-up. Nothing wakes it twice within WakePause, or
// more than MaxWakes times within WakeHour.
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

// WatchQueue is the queue to which tundish watch publishes.
const WatchQueue = "github-watch"

// Wakes reports whether an item is worth a request to the model. One that is not comes with
// the next delivery (WAKE-8).
func (i Item) Wakes() bool {
	news := struct {
		Wake bool `json:"wake"`
	}{Wake: true}
	return i.Queue != WatchQueue || json.Unmarshal(i.Payload, &news) != nil || news.Wake
}
