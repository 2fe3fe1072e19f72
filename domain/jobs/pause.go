package jobs

import "github.com/tundish-go/tundish/domain/inbox"

// PausePrefix and a subscription name the state that exists while that is paused (SUB-9). A pause is not among
// the subscription's rules, because a worker replaces those when it starts. Publishers cannot use this prefix,
// and it cannot collide with the name of a failure, because no subscription's name has a slash.
const PausePrefix = inbox.FailurePrefix + "paused/"

// CanPause reports whether a subscription with these rules can be paused: it leases its items, and they are
// not somebody's messages.
func CanPause(rules inbox.Rules) bool {
	return GrantsLeases(rules) && inbox.MailboxOwner(rules.Queue) == ""
}
