package sessionjobs

import (
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
)

// State is what a session is doing, as far as its jobs are concerned.
type State uint8

// The values of State.
const (
	AtWork      State = iota // it is in a turn, or waits for something that will begin one
	AtRest                   // it has ended its turn, and nothing is about to begin another
	Interrupted              // its user has ended the turn, so tundish does not begin another for its jobs
	Unable                   // it cannot go on for a reason that is not the job's: it has quit, or has hit a usage limit
	Ended                    // it was an unattended run, and has ended without finishing its jobs
)

// outcome says what has become of a job.
type outcome uint8

const (
	stillHeld outcome = iota
	acked
	nacked
	lost    // its lease has run out
	removed // from the agent, through no fault of its own: by a purge, a change of rules or a usage limit
)

// outcomeOf judges a job by what the inbox has stored. Sessions that share a role have one name, so only the
// attempt tells their leases apart. A job that has changed hands before the end of its lease was nacked.
func (j Job) outcomeOf(c jobs.Claim) outcome {
	var changedAt int64
	switch l := c.Lease; {
	case c.Ack != nil && c.Ack.Owner == j.Subscriber:
		return acked
	case c.Ack != nil:
		changedAt = c.Ack.At
	case l == nil, !jobs.AreLeased(inbox.Subscription{Rules: c.Rules}):
		return removed
	case l.Parked:
		changedAt = l.Until
	case l.Owner == j.Subscriber && l.Attempts == j.Attempt:
		return stillHeld
	default:
		changedAt = l.Granted
	}

	if changedAt < j.Until {
		return nacked
	}
	return lost
}

// Review returns the worker after a look at its jobs, and the leases to store. claims has the facts about each
// job in Held (JOB-2, JOB-3).
//
// A lease that has ended is renewed too, if nobody has taken its job and the session is still at work. So a
// laptop's sleep costs nothing where nobody else was awake.
func (w Worker) Review(claims []jobs.Claim, state State, now int64) (_ Worker, changed []inbox.Lease) {
	before := w.Held
	w.Held = nil
	w.Declined = slices.DeleteFunc(slices.Clone(w.Declined), func(d Declined) bool { return d.Until <= now })
	var renewable []jobs.Claim
	ended := map[outcome][]Job{}
	for i, job := range before {
		claim, result := claims[i], job.outcomeOf(claims[i])
		renews := state == AtWork && job.Stage != IsLeftBehind
		switch {
		case result != stillHeld:
		case state == Unable || state == Ended:
			changed, result = append(changed, givenBack(*claim.Lease, state, now)), removed
		case renews:
			renewable = append(renewable, claim)
		case !claim.Lease.Live(now):
			result = lost
		}
		if result == stillHeld {
			job.Until = claim.Lease.Until
			w.Held = append(w.Held, job)
		} else {
			ended[result] = append(ended[result], job)
			w = w.afterEnd(job, result, claim, now)
		}
	}

	renewed := renewals(renewable, now)
	for _, lease := range renewed {
		w.Held[slices.IndexFunc(w.Held, func(job Job) bool { return job.ID == IDOf(lease) })].Until = lease.Until
	}
	if len(w.Held) == 0 {
		w.Awaited, w.AwaitsUntil = 0, 0
	}
	if state == AtRest {
		w = w.withStage(WasNudged, IsLeftBehind).withStage(InHand, NeedsNudge).withQuestionsToNudge()
	}
	return w.withFailures(ended, now), append(changed, renewed...)
}

// afterEnd returns the worker after it has ceased to hold a job.
func (w Worker) afterEnd(job Job, result outcome, claim jobs.Claim, now int64) Worker {
	if result == acked || result == nacked {
		w.HasFinished, w.FinishedAt, w.Awaited = true, now, 0
	}
	if result != acked {
		w = w.withGone(job, result == nacked)
	}
	hasFailed := result == nacked || result == lost
	if l := claim.Lease; hasFailed && l != nil && !l.IsParked(claim.Rules, now) { // a dead letter gets no delay, so that it runs as soon as it is unparked
		w.Declined = append(w.Declined, Declined{ID: job.ID, Until: now + claim.Rules.Lease})
	}
	return w
}

func (w Worker) withGone(job Job, wasNacked bool) Worker {
	w.Gone = append(slices.Clip(w.Gone), GoneJob{ID: job.ID, WasNacked: wasNacked})
	return w
}

// withFailures counts the jobs that the agent has nacked or lost since the last review. Their order is unknown, so
// any ack among them resets the count of failures (JOB-3.4).
func (w Worker) withFailures(ended map[outcome][]Job, now int64) Worker {
	if len(ended[acked]) > 0 {
		w.Failures, w.Uncounted = 0, nil
		return w
	}

	isExcused := func(job Job) bool { return job.IsExcused }
	counted := slices.DeleteFunc(slices.Clone(ended[nacked]), isExcused)
	if losses := slices.DeleteFunc(slices.Clone(ended[lost]), isExcused); len(losses) > 0 {
		counted = append(counted, losses[0])
		for _, job := range slices.Concat(losses[1:], w.Held) { // those that it still holds are about to be lost too
			if !job.IsExcused && !slices.Contains(w.Uncounted, job.ID) {
				w.Uncounted = append(slices.Clip(w.Uncounted), job.ID)
			}
		}
		for i := range w.Held {
			w.Held[i].IsExcused = true
		}
	}

	for _, job := range counted {
		w.Uncounted = slices.DeleteFunc(slices.Clone(w.Uncounted), func(id ID) bool { return id == job.ID })
	}

	w.Failures += len(counted)
	if w.Failures >= MaxFailures && len(w.Held) == 0 && w.BarredAt == 0 { // an ack of a job that it holds would reset the count
		w.BarredAt = now
	}
	return w
}

// givenBack returns the lease that frees a job at once. The attempt counts only if the job may be the cause:
// a script that starts one run after another would otherwise repeat it for ever (JOB-3.2).
func givenBack(l inbox.Lease, state State, now int64) inbox.Lease {
	l.Granted, l.Until = now, now
	if state == Unable {
		l.Owner, l.Attempts = "", l.Attempts-1
	}
	return l
}

// renewals returns the leases to store once more than a third of one has passed, and otherwise none. All are
// renewed together, so that several jobs cost no more writes than one. A lease is never shortened (JOB-2.3).
func renewals(claims []jobs.Claim, now int64) (renewed []inbox.Lease) {
	isDue := func(c jobs.Claim) bool {
		passed := c.Rules.Lease - (c.Lease.Until - now)
		return 3*passed > c.Rules.Lease || !c.Lease.Live(now)
	}
	if !slices.ContainsFunc(claims, isDue) {
		return nil
	}
	for _, c := range claims {
		if lease, until := *c.Lease, now+c.Rules.Lease; lease.Until < until || !lease.Live(now) {
			lease.Granted, lease.Until = now, until
			renewed = append(renewed, lease)
		}
	}
	return renewed
}
