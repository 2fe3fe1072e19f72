package outbox

import (
	"slices"
	"time"
)

// This file has the rules for a database that has gone back in time, because a standby was
// promoted or a backup was restored. Ids may have been given, and prompts sent, that it has no
// record of (PG-14).

// ReasonFailover is the reason that a store records when it parks waiting prompts after a failover. Release 0.4.0 used
// it to park their entire workspaces.
const ReasonFailover = "the database failed over or was restored"

// CanPreventRepeats reports whether the route can automatically prevent a duplicate of a prompt that may already have
// been sent.
func (p Policy) CanPreventRepeats() bool { return p.Verifiable || p.Ledgered || p.Idempotent }

// isParkedByFailover reports whether an entry is parked because of a failover.
func isParkedByFailover(e Entry) bool { return e.Status == StatusParked && e.Reason == ReasonFailover }

// AwaitsFailoverDecision reports whether a store has parked the entry after a failover and no worker has applied
// [DecideAfterFailover] to it yet. Until one does, the entry's NextAttemptAt holds the time at which the store detected
// the failover.
func AwaitsFailoverDecision(e Entry) bool { return isParkedByFailover(e) && !e.NextAttemptAt.IsZero() }

// FailoverOutdates reports whether event is the verdict of a verification that began before a failover parked the
// entry. Such a verdict must be discarded, for two reasons. A send that the database no longer knows about may still be
// running, and storing the entry would hide it from the worker that has yet to apply [DecideAfterFailover].
func FailoverOutdates(e Entry, event Event) bool {
	_, isVerdict := event.(Verified)
	return isVerdict && AwaitsFailoverDecision(e)
}

// DecideAfterFailover returns the next state of an entry for which [AwaitsFailoverDecision] is true. If the route
// cannot prevent a duplicate, the entry stays parked until a person decides what to do. Otherwise it becomes due after
// one lease duration. The delay is needed because a send whose lease was lost with the old server may keep running for
// that long, and a verifier would not find the prompt yet (OUT-19.7).
func DecideAfterFailover(p Policy, e Entry) Entry {
	e.TurnWaitSince = time.Time{}
	if !p.CanPreventRepeats() {
		e.NextAttemptAt = time.Time{}
		return e
	}
	e.Status, e.NextAttemptAt = e.ParkedFrom, e.NextAttemptAt.Add(min(p.Config.LeaseTTL, p.Config.LongestDelay()))
	e.Reason, e.ParkedFrom, e.ParkedError = "", "", ""
	return e
}

// FailedOverWorkspaces returns, in sorted order, the workspaces in which prompts are parked solely because of a
// failover. holdReasons maps each workspace that is parked as a whole to the reason it was parked.
func FailedOverWorkspaces(entries []Entry, holdReasons map[string]string) (workspaces []string) {
	for workspace, reason := range holdReasons {
		if reason == ReasonFailover {
			workspaces = append(workspaces, workspace)
		}
	}
	for _, e := range entries {
		if _, isHeld := holdReasons[e.WorkspaceID]; !isHeld && isParkedByFailover(e) {
			workspaces = append(workspaces, e.WorkspaceID)
		}
	}
	slices.Sort(workspaces)
	return slices.Compact(workspaces)
}

// MayUnparkAfterFailover reports whether a worker may unpark a workspace that release 0.4.0 parked after a failover.
// The route must be able to prevent duplicates, and the worker must first wait one lease duration, for the reason given
// at [DecideAfterFailover].
func MayUnparkAfterFailover(p Policy, hold Hold, now time.Time) bool {
	leasesHaveEnded := !now.Before(hold.Since.Add(p.Config.LeaseTTL))
	return hold.Reason == ReasonFailover && p.CanPreventRepeats() && leasesHaveEnded
}
