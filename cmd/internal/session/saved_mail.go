package session

import (
	"context"
	"io"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/domain/receipts"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/session/git"
	"github.com/tundish-go/tundish/domain/inbox"
)

// This file saves the mail that hooks and waiters print. receipts.go finds out what has become of it, and repeat.go
// prints it again.

// savesMail reports whether the mail of a session is saved until its conversation has it.
func savesMail(s *Record) bool {
	agentHost, _ := host.Find(s.Host)
	return s.Key != "" && agentHost.GivesReceipts()
}

// editSavedMail changes the saved mail of a session. It ignores errors, which would make the host drop new mail too.
// Mail that cannot be saved is delivered without a receipt.
func (r *Registry) editSavedMail(ctx context.Context, s *Record, edit func(receipts.Mail) receipts.Mail) {
	ctx, cancel := git.HalfTime(ctx)
	defer cancel()
	_ = r.Records.EditSavedMail(ctx, s, func(mail receipts.Mail) receipts.Mail {
		return edit(mail).Pruned(host.MaxTextBytes - host.RepeatNoteBytes)
	})
}

// newPrinting describes output that is about to be written for a session.
func newPrinting(agentHost host.Host, s *Record) receipts.Printing {
	return receipts.Printing{
		At: time.Now(), MayFail: agentHost.Sessions.Failure != nil && !s.Headless,
		Transcript: s.Transcript, Offset: host.TranscriptEnd(s.Transcript), GreetingAt: s.GreetingAt,
	}
}

// printing is newPrinting for a hook. A subagent gives no receipt, and neither does a host that names no turns.
func (d *Delivery) printing(s *Record) receipts.Printing {
	printing := newPrinting(d.Host, s)
	printing.Turn = d.moment(s).Turn
	printing.IsReceived = d.Input.Subagent || printing.Turn == "" && !d.isSessionStart()
	printing.MayBeUnseen = d.mayRunOffScreen(s) && !d.Input.Typed

	if becomesPrompt := d.Event.Continues && d.Host.Sessions.PromptsBeginTurns; becomesPrompt {
		printing.Turn = ""
		printing.AwaitsTurn = true
	}
	return printing
}

// printing is newPrinting for a waiter. If an agent runs that as a command, its output is no prompt and gets no receipt.
func (w *Waiter) printing() receipts.Printing {
	printing := newPrinting(w.hook.Host, w.session)
	printing.AwaitsTurn = true
	printing.IsReceived = !w.hook.Host.Sessions.WakesByStderr
	return printing
}

// outputPull is a pull whose output goes to a host.
type outputPull struct {
	app.Pull
	maxBytes int // of the mail's whole text
	out      io.Writer
	form     textForm
	note     jobNote // what form prints before the mail
	printing func() receipts.Printing
}

// pullAndSave runs a pull, and saves its output before it commits. So a process that is killed leaves the items unread,
// saved or both (RCPT-1.1).
func (r *Registry) pullAndSave(ctx context.Context, in *app.Inbox, mail *deliveryText, p outputPull) (app.Pulled, error) {
	s, form := mail.session, p.form
	if !savesMail(s) {
		return mail.pull(ctx, in, p.Pull, p.maxBytes, p.out, form)
	}

	var saved receipts.Mail
	pulled, err := mail.pull(ctx, in, p.Pull, p.maxBytes-host.RepeatNoteBytes, p.out, func(plan inbox.Plan, text string) ([]byte, error) {
		output, err := form(plan, text)
		if err == nil && plan.Delivered() > 0 {
			saved = mail.toSave(text, p.note, p.printing())
			r.editSavedMail(ctx, s, func(older receipts.Mail) receipts.Mail { return append(older.WithoutOffered(plan), saved...) })
		}
		return output, err
	})

	if err == nil && pulled.Delivered > 0 {
		r.noteCommit(ctx, s, saved)
	}
	return pulled, err
}

// noteCommit records that the pull of some saved mail has committed.
func (r *Registry) noteCommit(ctx context.Context, s *Record, committed receipts.Mail) {
	r.editSavedMail(ctx, s, func(mail receipts.Mail) receipts.Mail {
		return mail.Edit(func(one *receipts.Delivery) {
			if committed.Has(*one) {
				one.Uncommitted = receipts.Offer{}
			}
		})
	})
}

// saveJobNote saves a note about a session's jobs that was printed without new mail.
func (r *Registry) saveJobNote(ctx context.Context, s *Record, note jobNote, printing receipts.Printing) {
	if !savesMail(s) {
		return
	}
	printing.Beginning = host.BeginningOf(note.text())
	printing.MayFail = false // a failed turn comes again only for its mail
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
