package session

import (
	"context"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/domain/receipts"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/lib/deadline"
	"github.com/tundish-go/tundish/domain/inbox"
)

// This file describes and stores the ids of the mail that hooks and waiters print. receipts.go finds out what has become
// of it, lost_mail.go gives it back to the inbox, and repeat.go prints what the inbox does not.

// savesMail reports whether the mail of a session is saved until its conversation has it.
func savesMail(s *Record) bool {
	agentHost, _ := host.Find(s.Host)
	return s.Key != "" && agentHost.GivesReceipts()
}

// editSavedMail changes the saved mail of a session, and returns the result of edit. It ignores errors, which would make
// the host drop new mail too. Mail that cannot be saved is delivered without a receipt.
func (r *Registry) editSavedMail(ctx context.Context, s *Record, edit func(receipts.Mail) receipts.Mail) receipts.Mail {
	edited, _ := r.tryEditSavedMail(ctx, s, edit)
	return edited
}

// tryEditSavedMail is editSavedMail, and also reports whether the result has been stored.
func (r *Registry) tryEditSavedMail(ctx context.Context, s *Record, edit func(receipts.Mail) receipts.Mail) (edited receipts.Mail, isStored bool) {
	ctx, cancel := deadline.Half(ctx)
	defer cancel()
	err := r.Records.EditSavedMail(ctx, s, func(mail receipts.Mail) receipts.Mail {
		edited = edit(mail).Pruned()
		return edited
	})
	return edited, err == nil
}

// forget removes some deliveries from the saved mail.
func (r *Registry) forget(ctx context.Context, s *Record, done receipts.Mail) {
	if len(done) > 0 {
		r.editSavedMail(ctx, s, func(mail receipts.Mail) receipts.Mail { return mail.Without(done) })
	}
}

// newPrinting describes output that is about to be written for a session.
func newPrinting(agentHost host.Host, s *Record) receipts.Printing {
	return receipts.Printing{
		At: time.Now(), MayFail: agentHost.Sessions.Failure != nil && !s.Headless,
		Transcript: s.Transcript, Offset: host.TranscriptEnd(s.Transcript), GreetingAt: s.GreetingAt,
	}
}

// printing is newPrinting for a hook. A subagent gives no receipt, and neither does a host that names no turns.
func (c *hookCall) printing() receipts.Printing {
	printing := newPrinting(c.Host, c.session)
	printing.Turn = c.moment().Turn
	printing.IsReceived = c.Input.Subagent || printing.Turn == "" && !c.isSessionStart()
	printing.IsDetached = c.mayRunOffScreen()
	printing.MayBeUnseen = printing.IsDetached && !c.Input.Typed

	if becomesPrompt := c.Event.Continues && c.Host.Sessions.PromptsBeginTurns; becomesPrompt {
		printing.Turn = ""
		printing.AwaitsTurn = true
	}
	return printing
}

// printing is newPrinting for a waiter. If an agent runs that as a command, its output is not a prompt and gets no receipt.
func (w *Waiter) printing() receipts.Printing {
	printing := newPrinting(w.hook.Host, w.session)
	printing.AwaitsTurn = true
	printing.IsReceived = !w.hook.Host.Sessions.WakesByStderr
	return printing
}

// mailToSave describes the output of a pull: the items of each subscription apart from jobs, and whether it tells of
// jobs. note precedes the mail in that output.
func mailToSave(offer app.Offer, note jobNote, printing receipts.Printing) (saved receipts.Mail) {
	var withJobs []string
	for _, batch := range offer.Plan.Batches {
		switch name := batch.Subscription.Name; {
		case hasJobs(batch):
			withJobs = append(withJobs, name)
		case len(batch.Items) > 0:
			after := inbox.BoundSubscription{Subscription: batch.Subscription, Binding: batch.Binding}
			saved = append(saved, receipts.Delivery{Printing: printing, Content: receipts.Content{
				Items: batch.Items, Subscriptions: []string{name}, IsQuiet: !anyWakes(offer, nil),
				Subscriber: batch.Binding.Subscriber, Through: after.Position(), Counts: batch.Status.Counts,
			}})
		}
	}

	if len(withJobs) > 0 || note.text() != "" {
		saved = append(saved, receipts.Delivery{Printing: printing, Content: receipts.Content{
			IsAboutJobs: true, GoneJobs: note.worker.Gone, Subscriptions: withJobs,
		}})
	}
	return saved
}

// saveJobNote saves a note about a session's jobs that was printed without new mail.
func (r *Registry) saveJobNote(ctx context.Context, s *Record, note jobNote, printing receipts.Printing) {
	if !savesMail(s) {
		return
	}
	printing.Fingerprint = receipts.FingerprintOf(note.text())
	printing.MayFail = false // only mail makes a failed turn go on
	saved := receipts.Delivery{Content: receipts.Content{IsAboutJobs: true, GoneJobs: note.worker.Gone}, Printing: printing}
	r.editSavedMail(ctx, s, func(mail receipts.Mail) receipts.Mail { return append(mail, saved) })
}

// noteGreeting records where the host will log the greeting that a hook is about to print.
func (r *Registry) noteGreeting(ctx context.Context, s *Record) {
	if !savesMail(s) || s.GreetingAt == receipts.NoGreeting {
		return
	}
	if end := host.TranscriptEnd(s.Transcript); end != s.GreetingAt {
		_ = r.Edit(ctx, s, func(s *Record) error { s.GreetingAt = end; return nil }) // on failure, the transcript may prove nothing
	}
}
