package session

import "time"

// Failure is an error of the model's API that has ended a session's last turn. The zero value means
// that the turn has not failed.
type Failure struct {
	At    time.Time
	Code  string    // the host's name for the error, such as server_error
	Login bool      // the API has refused the login
	Limit bool      // a usage limit is reached, or the credit is spent
	Reset time.Time // when the limit resets, possibly in the past; zero if the host gives no time
}

// TurnMail describes the mail that a conversation has received since its last successful turn. The
// zero value means no mail.
type TurnMail struct {
	Delivered time.Time // the time of the last delivery
	Repeats   int       // how often the agent was asked to continue
}

// FailedWith reports whether the mail went into a turn that failed, so that the agent must be asked
// to continue (WAKE-10.2).
func (m TurnMail) FailedWith(failure Failure) bool {
	return !m.Delivered.IsZero() && !failure.At.Before(m.Delivered)
}

// MaxRepeats is the most times that a session is woken to continue with the same mail after a
// failed turn.
const MaxRepeats = 3

const (
	resetSlack  = 5 * time.Second // allows for a clock that is ahead of the model's server
	repeatGrace = time.Minute     // how long an overdue repeat is still expected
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

// repeatTime returns when the agent is asked to continue the failed turn, given the number of
// repeats so far.
func (f Failure) repeatTime(repeats int) time.Time {
	if f.Reset.After(f.At) {
		return f.Reset.Add(resetSlack)
	}
	pauses := [MaxRepeats]time.Duration{20 * time.Second, 2 * time.Minute, 10 * time.Minute}
	return f.At.Add(pauses[min(max(repeats, 0), MaxRepeats-1)])
}

// turnFailedUnnoticed reports whether the last turn has failed, and the user has neither typed a
// prompt nor resumed the conversation since. After either action the failure is ignored, because
// the user may have fixed its cause.
func (f Facts) turnFailedUnnoticed() bool {
	at := f.Failure.At.UnixMicro()
	endedWellSince := f.Session.EndedByHook() && f.Session.WorkedAt > at // the transcript may not have the answer yet
	return !f.Failure.At.IsZero() && at >= f.Session.ShownAt && !endedWellSince
}

// failureBlocker returns the blocker that a failed turn causes for all of a session's mail, or the
// zero value (WAKE-10).
func (f Facts) failureBlocker() WakeBlocker {
	failure, mailFailed := f.Failure, f.TurnMail.FailedWith(f.Failure)
	switch reason := failure.Reason(); {
	case failure.LimitsAt(f.Now):
		return WakeBlocker{Reason: UsageLimit, Until: failure.Reset}
	case !f.turnFailedUnnoticed():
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

// Stoppage returns the blocker that keeps a session stopped, so that the user should be told: an
// open dialog, a usage limit or an error. It returns the zero value if there is none (SEE-3). It
// does not read f.Waiter or f.Sessions, so they may be left unset.
func Stoppage(f Facts) WakeBlocker {
	blocker := f.failureBlocker()
	switch {
	case blocker.Reason == AwaitsRepeat:
		return WakeBlocker{}
	case blocker.Reason != "":
		return blocker
	case f.Dialog != "":
		return f.dialogBlocker()
	case !f.turnFailedUnnoticed() || f.Failure.Limit:
		return WakeBlocker{}
	}

	// New mail would still wake this session. But its interrupted work resumes only if the agent is
	// asked to continue.
	nextTurn := f.TurnMail.Delivered // mail has woken the session since, but the host may not show that turn yet
	if f.TurnMail.FailedWith(f.Failure) {
		nextTurn = f.Failure.repeatTime(f.TurnMail.Repeats)
	}
	if f.Now.Before(nextTurn.Add(repeatGrace)) {
		return WakeBlocker{}
	}
	return WakeBlocker{Reason: APIError, Detail: f.Failure.Code}
}
