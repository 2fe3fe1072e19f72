package jobs

import (
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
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

// Claim is what the inbox has stored about a job. The zero value means that the job or its subscription has
// been removed.
type Claim struct {
	Rules inbox.Rules
	Ack   *inbox.Ack
	Lease *inbox.Lease
}

// outcome says what has become of a job.
type outcome uint8

const (
	stillHeld outcome = iota
	acked
	nacked
	lost    // its lease has run out
	removed // from the inbox, or its subscription no longer leases items
)

// outcomeOf judges a job by what the inbox has stored. Sessions that share a role have one name, so only the
// attempt tells their leases apart. A job that has changed hands before the end of its lease was nacked.
func (j Job) outcomeOf(c Claim) outcome {
	var changedAt int64
	switch l := c.Lease; {
	case c.Ack != nil && c.Ack.Owner == j.Subscriber:
		return acked
	case c.Ack != nil:
		changedAt = c.Ack.At
	case l == nil, !AreLeased(inbox.Subscription{Rules: c.Rules}):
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
func (w Worker) Review(claims []Claim, state State, now int64) (_ Worker, changed []inbox.Lease) {
	before := w.Held
	w.Held = nil
	w.Declined = slices.DeleteFunc(slices.Clone(w.Declined), func(d Declined) bool { return d.Until <= now })
	var renewable []Claim
	hasLostOne := false
	for i, job := range before {
		claim, result := claims[i], job.outcomeOf(claims[i])
		renews := state == AtWork && job.Stage != IsLeftBehind
		switch {
		case result == stillHeld && (state == Unable || state == Ended):
			changed = append(changed, givenBack(*claim.Lease, state, now))
			w = w.withGone(job, false)
		case result == stillHeld && (renews || claim.Lease.Live(now)):
			job.Until = claim.Lease.Until
			w.Held = append(w.Held, job)
			if renews {
				renewable = append(renewable, claim)
			}
		case result == stillHeld, result == lost:
			job.IsExcused = job.IsExcused || hasLostOne
			hasLostOne = hasLostOne || !job.IsExcused
			w = w.withGone(job, false).withFailure(job, now)
		default:
			w = w.afterFinishing(job, result, claim, now)
		}
	}

	renewed := renewals(renewable, now)
	for i := range w.Held {
		job := &w.Held[i]
		job.IsExcused = job.IsExcused || hasLostOne
		for _, lease := range renewed {
			if lease.Subscription == job.Subscription && lease.Item == job.Item {
				job.Until = lease.Until
			}
		}
	}
	if len(w.Held) == 0 {
		w.Awaited, w.AwaitsUntil = 0, 0
	}
	if state == AtRest {
		w = w.withStage(WasNudged, IsLeftBehind).withStage(InHand, NeedsNudge)
	}
	return w, append(changed, renewed...)
}

// afterFinishing returns the worker after a job was acked, nacked or removed.
func (w Worker) afterFinishing(job Job, result outcome, claim Claim, now int64) Worker {
	w.HasFinished, w.Awaited = true, 0
	switch result {
	case acked:
		w.Failures = 0
	case removed:
		w = w.withGone(job, false)
	case nacked:
		w = w.withGone(job, true).withFailure(job, now)
		if claim.Lease != nil && !claim.Lease.Parked { // whoever unparks a dead letter wants it to run at once
			w.Declined = append(w.Declined, Declined{Subscription: job.Subscription, Item: job.Item, Until: now + claim.Rules.Lease})
		}
	}
	return w
}

func (w Worker) withGone(job Job, wasNacked bool) Worker {
	w.Gone = append(slices.Clip(w.Gone), GoneJob{Subscription: job.Subscription, Item: job.Item, WasNacked: wasNacked})
	return w
}

// withFailure counts a job that the agent has nacked or lost (JOB-3.4).
func (w Worker) withFailure(job Job, now int64) Worker {
	if job.IsExcused {
		return w
	}
	if w.Failures++; w.Failures >= MaxFailures && w.BarredAt == 0 {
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
func renewals(claims []Claim, now int64) (renewed []inbox.Lease) {
	isDue := func(c Claim) bool {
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
