// Package prompts decides what is wrong with a prompt of the outbox, and what its user can do about it
// (OUT-22). Every screen shows the result of [Survey.Diagnose], and interprets no entry by itself.
package prompts

import (
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
)

// State says in a few words what a prompt is doing. The words of troubles are values in JSON, which scripts compare.
type State string

// These are the states of a prompt that has no trouble.
const (
	Queued     State = "queued"
	AwaitsTurn State = "awaits turn"
	Sending    State = "sending"
	Verifying  State = "verifying"
	Delivered  State = "delivered"
	Dismissed  State = "dismissed"
)

// These are the troubles.
const (
	Retrying       State = "retrying"
	Unconfirmed    State = "unconfirmed"
	Failed         State = "failed"
	MayHaveArrived State = "may have arrived"
	WorkerLost     State = "worker lost"
	NoWorker       State = "no worker"
	NoRoute        State = "no route"
	Overdue        State = "overdue"
	LongTurn       State = "long turn"
	Parked         State = "parked"
	ParkedInDoubt  State = "parked, in doubt"
	Unreadable     State = "unreadable"
	SessionFull    State = "session full" // only of a [Group]

	CallbackFailing State = "callback failing" // the prompt was delivered, but OnDelivered has failed for it
)

// Word returns the state as screens show it. They call a parked workspace "paused", so that nobody takes its prompts
// for dead letters.
func (s State) Word() string { return strings.Replace(string(s), string(Parked), "paused", 1) }

// IsGivenUp reports whether the worker has left the prompt to the user.
func (s State) IsGivenUp() bool { return s == Failed || s == MayHaveArrived }

// Urgency says whether somebody has to act.
type Urgency uint8

// The values of Urgency, in ascending order.
const (
	Fine    Urgency = iota
	Passing         // the trouble may still end by itself
	Notable         // it may be intended, but the user should know
	Stuck
)

const (
	// outageTries is how often a receiver must be unavailable for one prompt before that needs the user.
	// With the default settings, that takes 150 seconds.
	outageTries = 5
	// outageAge is the age from which that is so after fewer tries. Those that a sweep starts are not counted, so
	// frequent sweeps would otherwise hide an outage.
	outageAge = 10 * time.Minute
	// unconfirmedTries is like outageTries for verifications without a clear answer, and takes nine minutes.
	unconfirmedTries = 10
	// pickupTime is how long a worker with routes of its own gets to take a prompt.
	pickupTime = 5 * time.Second
)

// Diagnosis says what a prompt is doing, why, and what helps. Its texts are not escaped.
type Diagnosis struct {
	State   State
	Urgency Urgency
	Cause   string // what the receiver, the verifier or the user has said; may be empty
	Steps   []Step // empty if Urgency is Fine
}

// Trouble returns the state if it is a trouble, and otherwise "".
func (d Diagnosis) Trouble() State {
	if d.Urgency == Fine {
		return ""
	}
	return d.State
}

// NeedsUser reports whether the trouble belongs under the heading "Needs you".
func (d Diagnosis) NeedsUser() bool { return d.Urgency >= Notable }

// Diagnose judges a prompt, as [outbox.Entry.WithNotes] returns it. The survey should have seen the prompts of its
// session, and for a parked prompt those of its whole workspace.
func (s *Survey) Diagnose(e outbox.Entry) Diagnosis {
	state, urgency := s.judge(e)
	return Diagnosis{State: state, Urgency: urgency, Cause: s.causeOf(e, state), Steps: s.stepsFor(e, state)}
}

func (s *Survey) judge(e outbox.Entry) (State, Urgency) {
	lease, isLeased := s.Leases[e.Lane()]
	isTaken := isLeased && lease.EntryID == e.ID
	switch {
	case e.Status == outbox.StatusDelivered:
		return Delivered, Fine
	case e.Status == outbox.StatusDismissed:
		return Dismissed, Fine
	case e.Status == outbox.StatusUnreadable:
		return Unreadable, Stuck
	case isTaken && lease.Expired(s.Now):
		return WorkerLost, stuckIf(s.isAbandoned(lease))
	case e.Status == outbox.StatusError && outbox.IsUnresolved(e):
		return MayHaveArrived, Stuck
	case e.Status == outbox.StatusError:
		return Failed, Stuck
	case s.isParkedByFailover(e):
		return ParkedInDoubt, Stuck
	case s.isParkedInDoubt(e):
		return ParkedInDoubt, Notable
	case isTaken && e.Sending():
		return Sending, Fine
	case s.isParked(e):
		return Parked, Notable
	case e.Sending():
		return WorkerLost, stuckIf(!s.WorkerRuns() || outbox.IsOverdue(e.LastAttemptAt, s.Now))
	case isLeased && !lease.Expired(s.Now):
		return judgeByAttempts(e)
	}
	return s.judgeUntaken(e)
}

// judgeUntaken judges a waiting prompt in whose lane no worker is busy.
func (s *Survey) judgeUntaken(e outbox.Entry) (State, Urgency) {
	if s.blockerOf(e) != "" {
		return Queued, Fine
	}
	if s.awaitsTurn(e) {
		if outbox.IsLongTurn(e) {
			return LongTurn, Stuck
		}
		return AwaitsTurn, Fine
	}

	isOverdue := s.isOverdue(e)
	state, urgency := judgeByAttempts(e)
	// The worker may have a strict order that the configuration does not show.
	mayBeBlocked := s.sessions[e.Lane()].firstID != e.ID && !s.sessions[e.Lane()].isFirstOverdue
	lacksRoute := s.HasRoutes && !s.RouteOf(e.WorkspaceID).Exists && e.AttemptNo == 0 && !s.hasRecentDelivery(e.WorkspaceID)

	switch {
	case urgency != Fine && !isOverdue, s.served[e.WorkspaceID], s.WorkerRuns() && mayBeBlocked && isOverdue:
		return state, urgency
	case lacksRoute && s.Now.Sub(dueSince(e)) >= pickupTime && !(s.WorkerRuns() && s.sessions[e.Lane()].wasTried):
		return NoRoute, stuckIf(isOverdue)
	case !s.WorkerRuns():
		return NoWorker, stuckIf(isOverdue)
	case isOverdue:
		return Overdue, Stuck
	}
	return state, urgency
}

// judgeByAttempts judges a waiting prompt by the results of its sends and verifications.
func judgeByAttempts(e outbox.Entry) (State, Urgency) {
	switch {
	case e.Status == outbox.StatusDelivering: // the receiver is still processing it
		return Sending, Fine
	case e.Unknown && e.VerifyAttempts > 0:
		return Unconfirmed, stuckIf(e.VerifyAttempts >= unconfirmedTries)
	case e.Status == outbox.StatusVerifying:
		return Verifying, Fine
	case e.Attempts+e.TransientFails > 0:
		isOldAndUnreached := e.HoldsBack() && e.LastAttemptAt.Sub(e.AcceptedAt) >= outageAge
		return Retrying, stuckIf(e.TransientFails >= outageTries || isOldAndUnreached)
	}
	return Queued, Fine
}

func stuckIf(isStuck bool) Urgency {
	if isStuck {
		return Stuck
	}
	return Passing
}

// isAbandoned reports whether a restarted worker would have taken over an expired lease by now.
func (s *Survey) isAbandoned(lease outbox.Lease) bool {
	if s.hasSuccessor(lease) {
		return outbox.IsOverdue(lease.Until, s.Now)
	}
	return s.Now.Sub(lease.Until) >= s.Config.TakeoverDelay(lease)
}

// hasSuccessor reports whether a worker has been seen since the owner of a lease failed to renew it.
func (s *Survey) hasSuccessor(lease outbox.Lease) bool {
	missedRenewal := lease.Until.Add(s.Config.TakeoverDelay(lease) - lease.Length)
	return s.WorkerRuns() && s.WorkerAt.After(missedRenewal)
}

func dueSince(e outbox.Entry) time.Time {
	if e.NextAttemptAt.IsZero() {
		return e.AcceptedAt
	}
	return e.NextAttemptAt
}

func (s *Survey) isOverdue(e outbox.Entry) bool {
	return e.Waits() && outbox.IsOverdue(dueSince(e), s.Now) && !s.hasRecentDelivery(e.WorkspaceID)
}

// hasRecentDelivery reports whether a workspace's prompts are moving, even if no worker is busy right now, as
// between two turns or during a restart. The worker's clock may be ahead of ours.
func (s *Survey) hasRecentDelivery(workspace string) bool {
	at, isKnown := s.DeliveredAt[workspace]
	return isKnown && s.Now.Sub(at).Abs() < outbox.OverdueLimit
}

// blockerOf returns the id of the prompt for which e waits, or "".
func (s *Survey) blockerOf(e outbox.Entry) string {
	lane := s.sessions[e.Lane()]
	isStrict := lane.awaitsTurn || s.RouteOf(e.WorkspaceID).IsStrict
	switch {
	case isStrict && lane.firstID != e.ID:
		return lane.firstID
	case lane.holder != nil && lane.holder.seq < e.Seq:
		return lane.holder.id
	}
	return e.BlockedBy
}

// awaitsTurn reports whether a running worker holds a prompt back until its agent has finished a turn (OUT-23.3).
func (s *Survey) awaitsTurn(e outbox.Entry) bool {
	return outbox.AwaitsTurn(e, s.Config.Tick, s.Now) && s.WorkerRuns() && !s.isParked(e)
}

func (s *Survey) isParked(e outbox.Entry) bool {
	_, isHeld := s.Holds[e.WorkspaceID]
	return e.Status == outbox.StatusParked || isHeld && e.Status != outbox.StatusError
}

// IsCheckPaused reports whether a given-up prompt has the time of a check, which a pause keeps from it (OUT-14.9).
func (s *Survey) IsCheckPaused(e outbox.Entry) bool {
	_, isHeld := s.Holds[e.WorkspaceID]
	return isHeld && e.AwaitsCheck(s.Now) && !e.NextAttemptAt.IsZero()
}

// parkReason returns why a parked prompt waits. The reason of its workspace is the more recent one.
func (s *Survey) parkReason(e outbox.Entry) string {
	if hold, isHeld := s.Holds[e.WorkspaceID]; isHeld {
		return hold.Reason
	}
	return e.Reason
}

func (s *Survey) isParkedByFailover(e outbox.Entry) bool {
	return s.isParked(e) && s.parkReason(e) == outbox.ReasonFailover
}

// isParkedInDoubt reports whether unparking may send a prompt that has already arrived. Other unknown
// outcomes are safe, because the worker resolves them or asks.
func (s *Survey) isParkedInDoubt(e outbox.Entry) bool {
	isRestored := e.Unknown && e.Stage() == outbox.StatusPending
	return s.isParked(e) && isRestored || s.isParkedByFailover(e)
}
