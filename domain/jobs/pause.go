package jobs

import "github.com/tundish-go/tundish/domain/inbox"

// IsPaused reports whether a subscription delivers no jobs because it was paused (SUB-9).
func IsPaused(sub inbox.Subscription) bool { return sub.Paused && CanPause(sub.Rules) }

// KeepsPause reports whether a subscription remains paused after its rules change. A pause ends when the subscription
// stops leasing its items, but not when unusable rules are repaired (SUB-9).
func KeepsPause(sub inbox.Subscription, rules inbox.Rules) bool {
	hadJobs := sub.Broken != "" || CanPause(sub.Rules)
	return sub.Paused && hadJobs && CanPause(rules)
}

// CanPause reports whether a subscription with these rules can be paused: it leases its items, and it is not a mailbox.
func CanPause(rules inbox.Rules) bool {
	return GrantsLeases(rules) && inbox.MailboxOwner(rules.Queue) == ""
}
