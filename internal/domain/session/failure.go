package session

import "time"

// Failure is an error of the model's API that has ended a session's last turn. The zero value stands
// for none.
type Failure struct {
	At    time.Time
	Code  string    // the host's word for it, such as server_error
	Login bool      // the API has refused the login
	Limit bool      // a usage limit is reached, or the credit is spent
	Reset time.Time // of that limit, even if it is past; zero if the host names none
}

// TurnMail describes the mail that a conversation got since a turn of it last ended well. The zero
// value stands for none.
type TurnMail struct {
	Delivered time.Time `json:"-"`       // when the last of it was
	Items     int64     `json:"items"`   // how many it has
	Repeats   int       `json:"repeats"` // how often it has come again
	Carried   bool      `json:"carried"` // it went into a failed turn of the session's previous conversation
}

// FailedWith reports whether the mail went into a turn that failed, and so must come again (WAKE-10).
func (m TurnMail) FailedWith(failure Failure) bool {
	return m.Carried || !m.Delivered.IsZero() && !failure.At.Before(m.Delivered)
}

// MaxRepeats is how often the mail of failed turns wakes a session again.
const MaxRepeats = 3

const (
	resetSlack  = 5 * time.Second // allows for a clock that is ahead of the model's server
	repeatGrace = time.Minute     // after its time, a repeat that has not come is not expected any more
)

// LimitsAt reports whether the failure is a usage limit that has not reset yet (WAKE-10).
func (f Failure) LimitsAt(now time.Time) bool { return now.Before(f.Reset.Add(resetSlack)) }

// Reason says in a few words what has failed.
func (f Failure) Reason() Reason {
	switch {
	case f.Login:
		return LoginRefused
	case f.Limit && f.Reset.IsZero():
		return NoCredit
	case f.Limit:
		return UsageLimit
	}
	return APIError
}

// repeatTime returns when the mail of the failed turn comes again, after some earlier repeats.
func (f Failure) repeatTime(repeats int) time.Time {
	if f.Reset.After(f.At) {
		return f.Reset.Add(resetSlack)
	}
	pauses := [MaxRepeats]time.Duration{20 * time.Second, 2 * time.Minute, 10 * time.Minute}
	return f.At.Add(pauses[min(max(repeats, 0), MaxRepeats-1)])
}

// unattendedFailure reports whether a turn has failed, and the user has neither typed a prompt nor
// resumed the conversation since. They may have fixed the cause before doing so.
func (f Facts) unattendedFailure() bool {
	at := f.Failure.At.UnixMicro()
	endedWellSince := f.Session.EndedByHook() && f.Session.WorkedAt > at // the transcript may not have the answer yet
	return !f.Failure.At.IsZero() && at >= f.Session.ShownAt && !endedWellSince
}

// failureBlocker says how a failed turn keeps all mail from waking a session (WAKE-10).
func (f Facts) failureBlocker() WakeBlocker {
	failure, mailFailed := f.Failure, f.TurnMail.FailedWith(f.Failure)
	switch reason := failure.Reason(); {
	case failure.LimitsAt(f.Now):
		return WakeBlocker{Reason: UsageLimit, Until: failure.Reset}
	case !f.unattendedFailure():
		return WakeBlocker{}
	case reason == LoginRefused, reason == NoCredit:
		return WakeBlocker{Reason: reason}
	case mailFailed && f.TurnMail.Repeats >= MaxRepeats:
		return WakeBlocker{Reason: APIError, Detail: failure.Code}
	case mailFailed && f.Now.Before(failure.repeatTime(f.TurnMail.Repeats)):
		return WakeBlocker{Reason: AwaitsRepeat, Until: failure.repeatTime(f.TurnMail.Repeats), Detail: failure.Code}
	}
	return WakeBlocker{}
}

// Stoppage says what has stopped a session so that its user should know, or returns the zero value
// (SEE-3). It needs no facts about the waiter or other sessions.
func Stoppage(f Facts) WakeBlocker {
	blocker := f.failureBlocker()
	switch {
	case blocker.Reason == AwaitsRepeat:
		return WakeBlocker{}
	case blocker.Reason != "":
		return blocker
	case f.Dialog != "":
		return WakeBlocker{Reason: Dialog, Detail: f.Dialog}
	case !f.unattendedFailure() || f.Failure.Limit:
		return WakeBlocker{}
	}
	// New mail would still wake this session. But unless its own comes again, nothing takes up its work.
	nextTurn := f.TurnMail.Delivered // mail has woken it since, and the host may not show that turn yet
	if f.TurnMail.FailedWith(f.Failure) {
		nextTurn = f.Failure.repeatTime(f.TurnMail.Repeats)
	}
	if f.Now.Before(nextTurn.Add(repeatGrace)) {
		return WakeBlocker{}
	}
	return WakeBlocker{Reason: APIError, Detail: f.Failure.Code}
}
