package outbox

import "time"

// FailedHook describes a delivered entry whose hook has failed and has not succeeded since.
type FailedHook struct {
	EntryID     string
	Workspace   string
	DeliveredAt time.Time
	Error       string // error from the last completed run
}

// MaxFailedHooks is the maximum number of failed hooks that a report reads, which bounds its cost (OUT-7.14).
const MaxFailedHooks = 1000

// HookLength returns how long a worker's claim on a delivered hook lasts unless it is renewed. The delivered hook is
// the callback that runs after an entry is delivered, and the claim prevents other workers from running it at the same
// time.
func (c Config) HookLength() time.Duration { return max(c.LeaseTTL, 2*c.BookkeepingTimeout) }

// HookTakeoverDelay returns how long another worker's claim on a hook must stay unchanged before this worker may run
// the hook.
func (c Config) HookTakeoverDelay() time.Duration { return c.HookLength() / 3 }

// LongestHookDelay returns the furthest into the future that a worker with this Config can schedule a failed hook, or
// extend a claim on one.
func (c Config) LongestHookDelay() time.Duration { return max(c.MaxBackoff, c.HookLength()) }

// HookDue reports whether an entry's delivered hook is due to run. owner is the worker that has claimed the hook, and
// until is the end of that claim. If owner is empty, until is the time of the next run.
//
// The hook also counts as due if until is further in the future than any worker could have set it, which means that the
// clock has been set back. For an unclaimed hook, the threshold is LongestHookDelay. For a claimed hook, it is at least
// LongestDelay, because the owner may have a different Config.
func (c Config) HookDue(owner string, until, now time.Time) bool {
	longest := c.LongestHookDelay()
	if owner != "" {
		longest = max(longest, c.LongestDelay())
	}
	return !until.After(now) || until.After(now.Add(longest))
}

// ObserveHook is like [Config.Observe], but for the claim on an unfinished hook. It returns the updated observation and
// reports whether the hook may be run, which requires that it is due and that no worker has renewed a claim on it for
// HookTakeoverDelay. This ensures that a clock jump never lets two workers run the hook at once (OUT-7).
func (c Config) ObserveHook(before Observation, owner string, until, now time.Time, elapsed time.Duration) (after Observation, free bool) {
	// A claim does not count its renewals, but each one changes until.
	after = Observation{Token: owner, Renewals: until.UnixMilli(), Since: elapsed}
	if before.Token == after.Token && before.Renewals == after.Renewals {
		after.Since = before.Since
	}
	return after, c.HookDue(owner, until, now) && (owner == "" || elapsed-after.Since >= c.HookTakeoverDelay())
}
