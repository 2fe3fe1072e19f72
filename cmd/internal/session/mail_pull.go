package session

import (
	"cmp"
	"context"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/domain/receipts"
	"github.com/tundish-go/tundish/cmd/internal/domain/sessionjobs"
	"github.com/tundish-go/tundish/cmd/internal/domain/stops"
	"github.com/tundish-go/tundish/cmd/internal/session/records"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
)

// mailPull is the pull with which a hook or a waiter prints a session's new mail. It implements [app.Recipient].
type mailPull struct {
	registry *Registry
	inbox    *app.Internal
	session  *Record
	request  app.Pull
	maxBytes int // of the mail's text, with its first line
	out      io.Writer
	note     jobNote // precedes the mail

	accepts  func(app.Offer) bool           // nil accepts all mail
	wrap     func(note, mail string) []byte // returns the whole output
	printing func() receipts.Printing
	written  *writtenItems // nil unless the pull is a waiter's

	text         mailText
	mayLeaseJobs bool          // it holds the lock of the session's list of jobs, or there is no such list
	unsaved      receipts.Mail // what it has printed, until that is saved

	// These are results.
	mail     string        // the text of the accepted offer; empty without one
	repeated receipts.Mail // the lost mail that it has printed again
}

var _ app.Recipient = (*mailPull)(nil)

// run pulls and prints the mail, and adds the jobs and questions in it to the session's list.
//
// A session's hooks and its waiter can run at the same time, so jobs are leased only under the lock of that
// list, which must be taken before the inbox's. Most pulls find no jobs, so the first goes without it (JOB-1.1).
// A hook without a session has no such list, so the inbox counts its subscriber's leases instead (JOB-1.7).
func (m *mailPull) run(ctx context.Context) (app.Handover, error) {
	m.text = mailText{session: m.session, program: cmp.Or(m.request.Program, inbox.Program)}
	m.request.MaxBytes = max(inbox.MinMaxBytes, m.maxBytes-m.text.leadBytes())
	m.maxBytes = m.request.MaxBytes + m.text.leadBytes()

	hasList := m.session.Key != ""
	m.mayLeaseJobs = !hasList
	m.request.Control.CountsLeases = !hasList
	if hasList {
		m.request.Control.Allowance = sessionAllowance(m.registry.Records, m.session)
	}

	handover, err := m.inbox.PullFor(ctx, m, m.request, m.out)
	if handover.IsDeclined && m.needsLockFor(handover.Offer) {
		m.text.isBrief = m.Excess(handover.Offer) > 0 // if the advice must be brief anyway, the job gets the room
		handover, err = m.pullWithJobs(ctx)
	}
	if err != nil || handover.Delivered == 0 {
		return handover, err
	}

	m.save(ctx) // in case that has failed before the write
	if hasList {
		m.registry.noteQuestions(ctx, m.session, handover.Offer.Items)
	}
	return handover, nil
}

// pullWithJobs pulls under the lock of the session's list of jobs, and adds the new leases to that list.
func (m *mailPull) pullWithJobs(ctx context.Context) (handover app.Handover, err error) {
	err = m.registry.Records.EditWorker(ctx, m.session, func(worker sessionjobs.Worker) (_ sessionjobs.Worker, err error) {
		m.mayLeaseJobs = true
		m.request.Control.Allowance = m.allowanceOf(worker)
		handover, err = m.inbox.PullFor(ctx, m, m.request, m.out)
		if err != nil || handover.Delivered == 0 {
			return worker, err
		}

		for _, batch := range handover.Offer.Plan.Batches {
			worker = worker.Take(batch.Leases)
		}
		return worker, nil
	})
	return handover, err
}

// Excess implements [app.Recipient].
func (m *mailPull) Excess(offer app.Offer) int { return m.text.excess(offer, m.maxBytes) }

// Accepts implements [app.Recipient].
func (m *mailPull) Accepts(offer app.Offer) bool {
	return !m.needsLockFor(offer) && (m.accepts == nil || m.accepts(offer))
}

// Format implements [app.Recipient].
func (m *mailPull) Format(offer app.Offer) []byte {
	m.mail = m.text.renderWithin(offer, m.maxBytes)
	if m.mail == "" || m.written != nil && m.written.hasAll(offer.Plan) {
		return nil
	}
	return m.wrap(m.note.before(offer.Plan), m.mail)
}

// BeforeWrite implements [app.Recipient]. It saves the ids of the mail before the pull commits, so a process that is
// killed leaves the items unread, saved or both (RCPT-1.1).
func (m *mailPull) BeforeWrite(ctx context.Context, offer app.Offer) {
	if m.written != nil {
		m.written.add(offer.Plan)
	}
	if len(offer.Items) > 0 && savesMail(m.session) {
		printing := m.printing()
		printing.Fingerprint = receipts.FingerprintOf(m.mail)
		m.unsaved = mailToSave(offer, m.note, printing)
		m.save(ctx)
	}
}

// save adds m.unsaved to the session's saved mail, where it takes the place of any lost mail with the same items.
func (m *mailPull) save(ctx context.Context) {
	if len(m.unsaved) == 0 {
		return
	}
	_, isStored := m.registry.tryEditSavedMail(ctx, m.session, func(saved receipts.Mail) receipts.Mail {
		saved, m.repeated = saved.WithPulled(m.unsaved)
		return saved
	})
	if isStored {
		m.unsaved = nil
	}
}

// needsLockFor reports whether an offer has jobs that the pull must not lease yet.
func (m *mailPull) needsLockFor(offer app.Offer) bool {
	return !m.mayLeaseJobs && slices.ContainsFunc(offer.Plan.Batches, hasJobs)
}

// allowanceOf returns the allowance of the pull that leases jobs. Only that pull reads the pauses, so that they cost
// an idle hook nothing (JOB-1.5).
func (m *mailPull) allowanceOf(worker sessionjobs.Worker) func(inbox.Subscription, int64) jobs.Allowance {
	isPaused := !m.registry.pausedUntil(m.session, time.Now()).IsZero()
	return func(sub inbox.Subscription, now int64) jobs.Allowance {
		allowance := worker.AllowanceFor(sub, now)
		allowance.IsFull = allowance.IsFull || isPaused
		allowance.NoteRetry = func(ended inbox.Lease) { m.text.begun = append(m.text.begun, sessionjobs.IDOf(ended)) }
		return allowance
	}
}

// sessionAllowance makes pulls find only the jobs that a session may get. They read its list
// only if it subscribes to jobs.
func sessionAllowance(store *records.Store, s *Record) func(inbox.Subscription, int64) jobs.Allowance {
	worker := sync.OnceValue(func() sessionjobs.Worker { return store.Worker(s) })
	return func(sub inbox.Subscription, now int64) jobs.Allowance { return worker().AllowanceFor(sub, now) }
}

func hasJobs(batch inbox.Batch) bool { return len(batch.Leases) > 0 }

// anyWakes reports whether an item of an offer would wake an idle session, apart from those with the quiet ids. A
// postponed item counts too, because it can only follow once the others are delivered.
func anyWakes(offer app.Offer, quiet []int64) bool {
	wakes := func(item inbox.Item) bool { return item.Wakes() && !slices.Contains(quiet, item.ID) }
	return slices.ContainsFunc(offer.Items, wakes) || slices.ContainsFunc(offer.Postponed, wakes)
}

// originOf returns who puts a session's agent to work with some delivered mail.
func (r *Registry) originOf(s *Record, delivered app.Offer) (highest stops.Origin) {
	for _, item := range delivered.Items {
		for _, batch := range delivered.Plan.Batches {
			if slices.Contains(batch.Items, item.ID) {
				highest = max(highest, r.Turns.OriginOf(s, item, batch.Subscription.IsRoute()))
			}
		}
	}
	return highest
}
