package outbox

import (
	"strings"
	"time"
)

// Sighting is the former name of [Observation].
//
// Deprecated: Use [Observation].
type Sighting = Observation

// Ship is the former name of [StartSend].
//
// Deprecated: Use [StartSend].
const Ship = StartSend

// Unasked is the former name of [NeedsConfirmation].
//
// Deprecated: Use [NeedsConfirmation].
const Unasked = NeedsConfirmation //nolint:errname // it is a value of Refusal

// Patience is the former name of [Config.TakeoverDelay].
//
// Deprecated: Use [Config.TakeoverDelay].
func (c Config) Patience(l Lease) time.Duration { return c.TakeoverDelay(l) }

// Lapsed reports whether the lease's Until has come.
//
// Deprecated: Use [Lease.Expired], which also notices a clock that has gone back.
func (l Lease) Lapsed(now time.Time) bool { return !now.Before(l.Until) }

// See is [Config.Observe], but frees a lane only once the lease's Until has come.
//
// Deprecated: Use [Config.Observe], which also notices a clock that has gone back.
func (c Config) See(before Observation, l Lease, now time.Time, elapsed time.Duration) (after Observation, free bool) {
	after, free = c.Observe(before, l, now, elapsed)
	return after, free && l.Lapsed(now)
}

// fieldName returns FieldError.Field for a key: LeaseTTL for lease_ttl.
func fieldName(key string) string {
	words := strings.Split(strings.Replace(key, "_ttl", "_TTL", 1), "_")
	for i, word := range words {
		words[i] = strings.ToUpper(word[:1]) + word[1:]
	}
	return strings.Join(words, "")
}
