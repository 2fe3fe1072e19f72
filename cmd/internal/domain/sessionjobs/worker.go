// Package sessionjobs holds the pure rules by which a session works through a queue (JOB-1 to JOB-4). A job is an
// item that a hook or a wake-up has leased to a session, and a [Worker] lists those of one conversation.
//
// [Worker.AllowanceFor] says how many more jobs it may get, [Worker.Review] renews their leases and finds out
// what has become of them, and [Worker.Note] tells the agent. A [Question] that the agent leaves unanswered gets the same
// nudge as a job that it leaves behind. All times are Unix seconds of the inbox's clock.
package sessionjobs

import (
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
)

const (
	// MaxFailures is how many jobs in a row an agent may nack or lose before it gets no more.
	MaxFailures = 3
	// maxReminderSeconds is how long in all an agent keeps its jobs while it waits for its own reminders.
	maxReminderSeconds = 3600
)

// Worker is what is known about the jobs of a conversation. The zero value has had none. Its methods return a
// new value, and leave the old one as it is.
type Worker struct {
	Held     []Job      `json:"held,omitempty"`
	Gone     []GoneJob  `json:"gone,omitempty"` // those of which the agent has yet to be told
	Declined []Declined `json:"declined,omitempty"`
	// Uncounted has the jobs whose first attempts it has lost together with another, since its last ack. While there
	// are any, it gets one job at a time, and each of them counts if it fails again. Otherwise an agent that loses
	// whole batches would use up all their attempts before it was barred.
	Uncounted []ID `json:"uncounted,omitempty"`

	Questions []Question `json:"questions,omitempty"`

	HasFinished bool  `json:"finished,omitempty"`    // it has acked or nacked a job, and got none since
	FinishedAt  int64 `json:"finished_at,omitempty"` // when it was last seen to have acked or nacked one
	Failures    int   `json:"failures,omitempty"`    // how many jobs in a row it has nacked or lost
	BarredAt    int64 `json:"barred_at,omitempty"`   // since when it gets no jobs because of those; 0 if it gets some
	AwaitsUntil int64 `json:"awaits,omitempty"`      // when the last reminder that it has waited for is due
	Awaited     int64 `json:"awaited_s,omitempty"`   // how long it has waited for reminders with these jobs
}

// ID identifies a job.
type ID struct {
	Subscription string `json:"subscription"`
	Item         int64  `json:"item"`
}

// IDOf returns the job that a lease is on.
func IDOf(lease inbox.Lease) ID { return ID{Subscription: lease.Subscription, Item: lease.Item} }

// Job is an item that is leased to a session.
type Job struct {
	ID
	Subscriber string `json:"subscriber"` // the session's name, or a role that it shares
	Attempt    int64  `json:"attempt"`
	Since      int64  `json:"since"` // when it was delivered
	Until      int64  `json:"until"` // the end of its lease, as last seen
	Stage      Stage  `json:"stage,omitempty"`
	// IsExcused says that its failure says nothing about the agent: another attempt has failed before, or the
	// agent has lost it together with another job.
	IsExcused bool `json:"excused,omitempty"`
}

// Stage says how far an agent has got with leaving a job behind (JOB-3.1).
type Stage string

// The values of Stage.
const (
	InHand       Stage = ""
	NeedsNudge   Stage = "needs nudge" // the agent has come to rest, and must be told to ack or nack it
	WasNudged    Stage = "nudged"
	IsLeftBehind Stage = "left" // the agent has come to rest again, so the lease is no longer renewed
)

// GoneJob is a job that the agent no longer holds, and has not acked.
type GoneJob struct {
	ID
	WasNacked bool `json:"nacked,omitempty"` // the agent has probably given it back itself
}

// Declined is a job that the agent has nacked or lost, and does not get again before a time.
type Declined struct {
	ID
	Until int64 `json:"until"`
}

// Leases names the jobs that the worker holds. Only the fields Subscription, Item and Owner are set.
func (w Worker) Leases() (held []inbox.Lease) {
	for _, job := range w.Held {
		held = append(held, inbox.Lease{Subscription: job.Subscription, Item: job.Item, Owner: job.Subscriber})
	}
	return held
}

// AllowanceFor returns what the worker may get from a subscription of jobs (JOB-1.1, JOB-3.5).
func (w Worker) AllowanceFor(sub inbox.Subscription, now int64) jobs.Allowance {
	if w.BarredAt != 0 || w.IsFull(sub) {
		return jobs.Allowance{IsFull: true}
	}
	allowance := w.allowanceWithinLimit(sub)
	for _, declined := range w.Declined {
		if declined.Subscription == sub.Name && now < declined.Until {
			allowance.Declined = append(allowance.Declined, declined.Item)
		}
	}
	return allowance
}

// IsFull reports whether the worker holds as many jobs of a subscription as it may. Without a limit, that is
// as soon as it holds any. After too many failures, it must first show with those that it can finish a job.
func (w Worker) IsFull(sub inbox.Subscription) bool {
	return w.Failures >= MaxFailures || w.allowanceWithinLimit(sub).IsFull
}

func (w Worker) allowanceWithinLimit(sub inbox.Subscription) jobs.Allowance {
	return jobs.AllowanceWithin(w.limitOf(sub), w.countHeld(sub.Name))
}

func (w Worker) limitOf(sub inbox.Subscription) int64 {
	if len(w.Uncounted) > 0 {
		return 1
	}
	return sub.Rules.Limit
}

// HoldsAnyOf reports whether the worker holds a job of a subscription.
func (w Worker) HoldsAnyOf(subscription string) bool { return w.countHeld(subscription) > 0 }

func (w Worker) countHeld(subscription string) (count int64) {
	for _, job := range w.Held {
		if job.Subscription == subscription {
			count++
		}
	}
	return count
}

// Take returns the worker with the leases that a hook or a wake-up has given it.
func (w Worker) Take(leases []inbox.Lease) Worker {
	for _, lease := range leases {
		id := IDOf(lease)
		w.Held = slices.DeleteFunc(slices.Clone(w.Held), func(job Job) bool { return job.ID == id })
		w.Gone = slices.DeleteFunc(slices.Clone(w.Gone), func(gone GoneJob) bool { return gone.ID == id })
		w.Held = append(w.Held, Job{
			ID: id, Subscriber: lease.Owner, Attempt: lease.Attempts, Since: lease.Granted, Until: lease.Until,
			IsExcused: lease.Attempts > 1 && !slices.Contains(w.Uncounted, id),
		})
		w.HasFinished = false
	}
	return w
}

// Since returns when the worker got the oldest job that it holds, or else its oldest question, or 0.
func (w Worker) Since() int64 {
	switch {
	case len(w.Held) > 0:
		return w.Held[0].Since
	case len(w.Questions) > 0:
		return w.Questions[0].Since
	}
	return 0
}

// Has reports whether the worker has a job or a question that is at one of the stages.
func (w Worker) Has(stages ...Stage) bool {
	return w.Holds(stages...) || slices.ContainsFunc(w.Questions, func(question Question) bool { return slices.Contains(stages, question.Stage) })
}

// Holds is like Has, but only for jobs.
func (w Worker) Holds(stages ...Stage) bool {
	return slices.ContainsFunc(w.Held, func(job Job) bool { return slices.Contains(stages, job.Stage) })
}

// HasWork reports whether the worker has a question, or holds a job that it has not left behind.
func (w Worker) HasWork() bool { return w.Has(InHand, NeedsNudge, WasNudged) }

// AwaitReminder reports whether a wait for the agent's next reminder to itself counts as work, and adds it to
// the time that it has waited. dueAt is 0 if there is no reminder (JOB-2.2).
func (w Worker) AwaitReminder(dueAt, now int64) (_ Worker, isWork bool) {
	further := max(0, dueAt-max(now, w.AwaitsUntil))
	switch {
	case dueAt == 0:
		return w, false
	case w.Awaited+further <= maxReminderSeconds:
		w.Awaited, w.AwaitsUntil = w.Awaited+further, max(w.AwaitsUntil, dueAt)
		return w, true
	case w.Awaited > 0: // otherwise the reminder is far off, and probably about something else
		w.Awaited = maxReminderSeconds
	}
	return w, false
}

// AfterUser returns the worker after its user has written to the agent. It gets jobs again, even those that it has
// declined, since it may have lacked permission. It goes on with those that it holds (JOB-3.4, JOB-3.5).
func (w Worker) AfterUser() Worker {
	w.Failures, w.Uncounted, w.Declined, w.BarredAt, w.Awaited = 0, nil, nil, 0, 0
	return w.AfterSequel()
}

// AfterSequel returns the worker after something has continued the agent's work, such as the end of its
// command. The agent may then return to a job that it has left behind, unless it has only kept reminding itself.
func (w Worker) AfterSequel() Worker {
	if w.Awaited >= maxReminderSeconds {
		return w
	}
	return w.withStage(IsLeftBehind, WasNudged)
}

// withStage moves the jobs that are at one stage to another.
func (w Worker) withStage(from, to Stage) Worker {
	w.Held = slices.Clone(w.Held)
	for i := range w.Held {
		if w.Held[i].Stage == from {
			w.Held[i].Stage = to
		}
	}
	return w
}
