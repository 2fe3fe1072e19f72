package session

import (
	"context"
	"errors"
	"reflect"
	"time"

	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/domain/sessionjobs"
	"github.com/tundish-go/tundish/cmd/internal/domain/stops"
	"github.com/tundish-go/tundish/cmd/internal/domain/waiting"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/lib/deadline"
	"github.com/tundish-go/tundish/cmd/internal/session/workers"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
)

// This file tells package workers what a session is doing, in its hooks and in its waiter, and tells the agent
// what has become of its jobs, and which senders still wait for its answers.

// Waits says what an idle session waits for.
type Waits struct {
	GoesOn     bool  // its checks, an answer or other mail will put it back to work (SEE-8.3, SEE-4.16)
	ReminderAt int64 // the Unix second of its next reminder to itself; 0 for none
}

// WaitsFunc finds what a session waits for. Its pushes, questions and reminders count from the Unix second since.
// It must use the given registry, because a waiter would lose its lock if another one read its file.
type WaitsFunc func(ctx context.Context, in *app.Internal, r *Registry, s *Record, since int64) (Waits, error)

// jobNote is what an agent must be told about its jobs and its questions. The zero value says nothing.
type jobNote struct {
	worker        sessionjobs.Worker
	occasion      sessionjobs.Occasion
	name, program string
}

// before returns the text that precedes the mail of a plan, or "". It omits the loss of a job that comes back.
func (n jobNote) before(plan inbox.Plan) string {
	worker := n.worker
	for _, batch := range plan.Batches {
		worker.Gone = worker.Take(batch.Leases).Gone
	}

	onJobs, onQuestions := worker.Note(n.occasion, n.program), worker.NoteOnQuestions(n.program)
	switch {
	case onJobs != "":
		return host.JobNoteLead(n.name) + onJobs + onQuestions
	case onQuestions != "":
		return host.QuestionNoteLead(n.name) + onQuestions
	}
	return ""
}

// text returns the note as it stands alone, which is its longest form.
func (n jobNote) text() string { return n.before(inbox.Plan{}) }

// editWorker changes what is known about a session's jobs. It takes no lock for a change without effect, and
// ignores errors, because the agent has got its text by now.
func (r *Registry) editWorker(ctx context.Context, s *Record, edit func(sessionjobs.Worker) sessionjobs.Worker) {
	if worker := r.Records.Worker(s); !reflect.DeepEqual(worker, edit(worker)) {
		_ = r.Records.EditWorker(ctx, s, func(worker sessionjobs.Worker) (sessionjobs.Worker, error) { return edit(worker), nil })
	}
}

// afterTelling records that the agent has got the note of told, and a prompt or mail of some origin.
func (r *Registry) afterTelling(ctx context.Context, s *Record, told sessionjobs.Worker, origin stops.Origin) {
	if len(told.Gone)+len(told.Held)+len(told.Questions) == 0 && origin < stops.Sequel {
		return
	}
	r.editWorker(ctx, s, func(worker sessionjobs.Worker) sessionjobs.Worker {
		switch worker = worker.AfterNote(told); {
		case origin == stops.User:
			return worker.AfterUser()
		case origin >= stops.Sequel:
			return worker.AfterSequel()
		default:
			return worker
		}
	})
}

// isWaiting reports whether an idle session's work goes on, because it waits for something (JOB-2.1).
func (r *Registry) isWaiting(ctx context.Context, in *app.Internal, h *Hook, s *Record, worker sessionjobs.Worker) (isWaiting bool, _ error) {
	if h.Waits == nil {
		return false, nil
	}
	waits, err := h.Waits(ctx, in, r, s, worker.Since())
	if err != nil || waits.GoesOn {
		return waits.GoesOn, err
	}
	now, err := in.Now(ctx)
	if err == nil {
		r.editWorker(ctx, s, func(worker sessionjobs.Worker) sessionjobs.Worker {
			worker, isWaiting = worker.AwaitReminder(waits.ReminderAt, now)
			return worker
		})
	}
	return isWaiting, err
}

// reviewWorker is workers.Review, but also makes sure that the agent is nudged only for senders who still wait.
func (r *Registry) reviewWorker(ctx context.Context, in *app.Internal, s *Record, state sessionjobs.State) (sessionjobs.Worker, error) {
	worker, err := workers.Review(ctx, in, r.Records, s, state)
	if !worker.Has(sessionjobs.NeedsNudge) {
		return worker, err
	}
	worker, questionsErr := r.dropSettledQuestions(ctx, in, s, worker)
	return worker, errors.Join(err, questionsErr)
}

// reviewJobs looks after the jobs of a session whose hook runs, and returns the note for the agent.
// After an error, the hook still has half of its time to deliver mail.
func (c *hookCall) reviewJobs(ctx context.Context, state sessionjobs.State) jobNote {
	r, s := c.registry, c.session
	worker := r.Records.Worker(s)
	if len(worker.Held) > 0 || worker.Has(sessionjobs.NeedsNudge) || state == sessionjobs.AtRest {
		ctx, cancel := deadline.Half(ctx)
		defer cancel()
		var err error
		worker, err = r.reviewWorker(ctx, c.inbox, s, state)
		c.warn(err)
	}

	occasion := sessionjobs.InTurn
	switch {
	case c.Input.Subagent, len(worker.Held)+len(worker.Gone)+len(worker.Questions) == 0:
		return jobNote{}
	case c.Event.Continues && c.isPaused():
		return jobNote{}
	case c.Event.Continues:
		occasion = sessionjobs.AtTurnEnd
	case c.isSessionStart():
		occasion = sessionjobs.AfterBreak
	}
	return jobNote{worker: worker, occasion: occasion, name: s.Name, program: c.Pull.Program}
}

// reviewJobsAtTurnEnd is reviewJobs for a turn that no mail continues. Only a waiter can keep a job through a
// wait, so a session without one has come to rest in any case.
func (c *hookCall) reviewJobsAtTurnEnd(ctx context.Context) jobNote {
	r, s := c.registry, c.session
	worker, err := r.dropSettledQuestions(ctx, c.inbox, s, r.Records.Worker(s))
	c.warn(err)
	if !worker.HasWork() || c.Input.HasBackgroundAgents || r.traces.Activity(s).HasBusySubagent {
		return jobNote{}
	}
	if !s.WakingOff && r.Records.HadWaiter(s) {
		ctx, cancel := deadline.Half(ctx)
		defer cancel()
		if isWaiting, err := r.isWaiting(ctx, c.inbox, &c.Hook, s, worker); isWaiting || err != nil { // the waiter looks again
			return jobNote{}
		}
	}
	return c.reviewJobs(ctx, sessionjobs.AtRest)
}

// waitsInterval is the time between two looks of a waiter at what its idle session waits for.
const waitsInterval = 10 * time.Second

// workTimes is what a waiter remembers about the work of its session.
type workTimes struct {
	lastHook  int64     // Session.WorkedAt at the last probe
	atWork    time.Time // when the session was last seen to work or wait
	lastWaits time.Time // when the waiter last looked at what it waits for
}

// reviewJobs looks after the jobs of the waiter's session. An error only goes into the history, so that mail
// still wakes the session.
func (w *Waiter) reviewJobs(ctx context.Context, in *app.Internal) {
	var err error
	w.worker, err = w.registry.dropSettledQuestions(ctx, in, w.session, w.registry.Records.Worker(w.session))
	w.recordError(err)
	if len(w.worker.Held)+len(w.worker.Questions) == 0 {
		return
	}

	state, err := w.observeState(ctx, in)
	w.recordError(err)
	w.worker, err = w.registry.reviewWorker(ctx, in, w.session, state)
	w.recordError(err)
}

// observeState returns what the session is doing. It is at rest once it has neither worked nor waited for
// anything for as long as SEE-4.16 demands, which also bridges the time between a wake-up and its turn.
func (w *Waiter) observeState(ctx context.Context, in *app.Internal) (state sessionjobs.State, err error) {
	r, s, now, times := w.registry, w.session, w.hook.Now(), &w.workTimes
	facts := r.observeFacts(w.hook.Host, s, nil, rules.Waiter{Runs: true, InTurn: w.InTurn}, now)
	if reason := rules.Stoppage(facts).Reason; reason != "" && reason != rules.Dialog {
		return sessionjobs.Unable, nil
	}

	isAtWork := facts.Busy || r.traces.Activity(s).HasBusySubagent || times.atWork.IsZero() || s.WorkedAt != times.lastHook
	if !isAtWork && w.worker.HasWork() && now.Sub(times.lastWaits).Abs() >= waitsInterval {
		times.lastWaits = now
		isAtWork, err = r.isWaiting(ctx, in, &w.hook.Hook, s, w.worker)
	}
	if times.lastHook = s.WorkedAt; isAtWork {
		times.atWork = now
	}
	usesPlugin := w.hook.Host.Sessions.Activity == nil // no hook may run at the end of its turns
	switch {
	case !waiting.HasRested(now.Sub(times.atWork), false):
		return sessionjobs.AtWork, err
	case usesPlugin && len(w.worker.Held) == 0: // this may be a long tool call, or follow Esc; only a hook reminds it of a question
		return sessionjobs.Interrupted, err
	case s.EndedByHook() || usesPlugin:
		return sessionjobs.AtRest, err
	}
	return sessionjobs.Interrupted, err
}

// allowanceFor returns which jobs of a subscription may wake the waiter's session.
func (w *Waiter) allowanceFor(sub inbox.Subscription, now int64) jobs.Allowance {
	w.readsJobs = true
	return w.worker.AllowanceFor(sub, now)
}

// freeJobsOfEndedSessions closes the sessions whose hosts have ended, if the waiter's own session could take
// their jobs. A host may end without a hook, and take its waiter with it (JOB-3.2).
func (w *Waiter) freeJobsOfEndedSessions(ctx context.Context, in *app.Internal) {
	if w.readsJobs {
		w.registry.SweepIfDue(ctx, in)
	}
}
