// Package failover has the rules for a database that has gone back in time, because a standby was
// promoted or a backup was restored. Ids may have been given, and prompts sent, that it has no
// record of (PG-14).
package failover

import (
	"slices"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
)

// HoldReason is the reason with which a store parks the prompts that were waiting. Release 0.4.0
// parked their whole workspaces with it.
const HoldReason = "the database failed over or was restored"

// CanCheck reports whether a route can keep such prompts from arriving twice without a person's help.
func CanCheck(p outbox.Policy) bool { return p.Verifiable || p.Ledgered || p.Idempotent }

// isParked reports whether an entry is parked because of a failover.
func isParked(e outbox.Entry) bool { return e.Status == outbox.StatusParked && e.Reason == HoldReason }

// AwaitsWorker reports whether a store has parked an entry, and no worker has applied [Decide] yet.
// Until then, the entry's NextAttemptAt is the time at which the store noticed the failover.
func AwaitsWorker(e outbox.Entry) bool { return isParked(e) && !e.NextAttemptAt.IsZero() }

// Outdates reports whether event is the verdict of a verification that began before a failover parked
// the entry. It must be dropped: a forgotten send may still be running, and storing the entry would
// hide it from the worker that it awaits.
func Outdates(e outbox.Entry, event outbox.Event) bool {
	_, isVerdict := event.(outbox.Verified)
	return isVerdict && AwaitsWorker(e)
}

// Decide returns the next state of an entry that awaits a worker. If its route cannot check it, it
// stays parked for a person. Otherwise it is due after the length of a lease, because a send whose
// lease was lost with the old server may run for that long, and a verifier would not find it yet
// (OUT-19.7).
func Decide(p outbox.Policy, e outbox.Entry) outbox.Entry {
	if !CanCheck(p) {
		e.NextAttemptAt = time.Time{}
		return e
	}
	e.Status, e.NextAttemptAt = e.ParkedFrom, e.NextAttemptAt.Add(min(p.Config.LeaseTTL, p.Config.LongestDelay()))
	e.Reason, e.ParkedFrom, e.ParkedError = "", "", ""
	return e
}

// Workspaces returns the sorted workspaces in which only a failover keeps prompts parked. HoldReasons
// has the reason of each workspace that is parked as a whole.
func Workspaces(entries []outbox.Entry, holdReasons map[string]string) (workspaces []string) {
	for workspace, reason := range holdReasons {
		if reason == HoldReason {
			workspaces = append(workspaces, workspace)
		}
	}
	for _, e := range entries {
		if _, isHeld := holdReasons[e.WorkspaceID]; !isHeld && isParked(e) {
			workspaces = append(workspaces, e.WorkspaceID)
		}
	}
	slices.Sort(workspaces)
	return slices.Compact(workspaces)
}

// MayUnpark reports whether a worker may unpark a workspace that release 0.4.0 has parked. It waits
// for the same reason as [Decide].
func MayUnpark(p outbox.Policy, hold outbox.Hold, now time.Time) bool {
	leasesHaveEnded := !now.Before(hold.Since.Add(p.Config.LeaseTTL))
	return hold.Reason == HoldReason && CanCheck(p) && leasesHaveEnded
}
