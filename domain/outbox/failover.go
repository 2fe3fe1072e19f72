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

// AwaitsFailoverDecision reports whether a store has parked an entry, and no worker has applied
// [DecideAfterFailover] yet. Until then, the entry's NextAttemptAt is the time at which the store noticed the failover.
func AwaitsFailoverDecision(e Entry) bool { return isParkedByFailover(e) && !e.NextAttemptAt.IsZero() }

// FailoverOutdates reports whether event is the verdict of a verification that began before a failover parked the
// entry. It must be dropped: a forgotten send may still be running, and storing the entry would hide it from the worker
// that it is waiting for.
func FailoverOutdates(e Entry, event Event) bool {
	_, isVerdict := event.(Verified)
	return isVerdict && AwaitsFailoverDecision(e)
}

// DecideAfterFailover returns the next state of an entry that awaits a worker. If its route cannot check it, it stays
// parked for a person. Otherwise it is due after one lease duration, because a send whose lease was lost with the old
// server may run for that long, and a verifier would not find it yet (OUT-19.7).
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

// FailedOverWorkspaces returns the sorted workspaces in which only a failover keeps prompts parked. HoldReasons holds
// the reason of each workspace that is parked as a whole.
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

// MayUnparkAfterFailover reports whether a worker may unpark a workspace that release 0.4.0 parked. It waits for the
// same reason as [DecideAfterFailover].
func MayUnparkAfterFailover(p Policy, hold Hold, now time.Time) bool {
	leasesHaveEnded := !now.Before(hold.Since.Add(p.Config.LeaseTTL))
	return hold.Reason == ReasonFailover && p.CanPreventRepeats() && leasesHaveEnded
}
