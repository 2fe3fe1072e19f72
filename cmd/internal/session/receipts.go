package session

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/domain/receipts"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/domain/inbox"
)

// This file gathers the facts by which package receipts judges the saved mail of an open session.

// moment describes a hook for the rules of receipts.
func (d *Delivery) moment(s *Record) receipts.Moment {
	m := receipts.Moment{Now: time.Now(), Transcript: s.Transcript}
	switch {
	case d.isSessionStart() && d.Input.Source == "compact":
		m.Occasion = receipts.AtCompaction
		return m
	case d.isSessionStart():
		m.Occasion = receipts.AtResume
		return m
	case d.Event.Continues:
		m.Occasion = receipts.AtTurnEnd
	case d.Input.IsPrompt():
		m.Occasion = receipts.AtPrompt
		m.IsTyped = d.Input.Typed
		m.IsWakeUp = d.Input.HoldsMail
		m.IsNewTurn = d.Host.Sessions.PromptsBeginTurns
	default:
		m.Occasion = receipts.InTurn
	}

	m.Turn = d.Input.Turn
	if d.Host.Sessions.PromptsBeginTurns && s.Transcript != "" { // the hooks alone would repeat all mail of an interrupted turn
		m.Turn = receipts.UnnamedTurn
	}
	return m
}

// judgeMail decides which of a conversation's saved mail is received, and which must be repeated. If mayHaveFailed is
// true, it also looks for an error that has ended the last turn.
func (r *Registry) judgeMail(s *Record, mail receipts.Mail, m receipts.Moment, mayHaveFailed bool) receipts.Mail {
	if len(mail) == 0 {
		return nil
	}
	mail = mail.Edit(func(one *receipts.Delivery) {
		// A waiter may not know the transcript yet, and /cd moves it to another folder.
		if one.Transcript == "" || filepath.Base(one.Transcript) == filepath.Base(s.Transcript) {
			one.Transcript = s.Transcript
		}
	})
	mail = mail.After(m, func(printed receipts.Printing) receipts.Evidence { return r.traces.Examine(s, printed) })

	if inTurn := mail.Where(func(one receipts.Delivery) bool { return one.MayFail }); mayHaveFailed && len(inTurn) > 0 {
		logged := Record{Host: s.Host, Transcript: cmp.Or(s.Transcript, inTurn[len(inTurn)-1].Transcript)}
		mail = mail.AfterFailure(r.traces.LastFailure(&logged).At)
	}

	hasNothingToSay := func(one receipts.Delivery) bool {
		return one.IsAboutJobs && one.Cause != "" && r.noteOnJobs(s, receipts.Mail{one}, inbox.Program) == ""
	}
	return slices.DeleteFunc(mail, hasNothingToSay)
}

// takeReceipts stores what a hook shows about the saved mail, and returns the mail that the hook must repeat.
func (r *Registry) takeReceipts(ctx context.Context, in *app.Inbox, d *Delivery, s *Record) receipts.Mail {
	if !savesMail(s) || d.Input.Subagent {
		return nil
	}
	m := d.moment(s)
	if m.Occasion == receipts.InTurn && (d.Host.Sessions.RollsBackTurns || !r.Records.HasOpenMail(s)) {
		return nil // nearly all hooks end here
	}
	if len(r.Records.SavedMail(s)) == 0 {
		return nil
	}

	due := r.settle(ctx, in, &d.Hook, s, m, d.Input.Typed || d.Input.Notice)
	if d.Event.Continues && (!due.Wakes(nil) || !r.pausedUntil(s, m.Now).IsZero()) {
		return nil
	}
	return due
}

// settle stores the result of judgeMail, and returns the mail that is due. It drops what the inbox will deliver itself, and
// gives up what has been repeated too often.
func (r *Registry) settle(ctx context.Context, in *app.Inbox, h *Hook, s *Record, m receipts.Moment, mayHaveFailed bool) (due receipts.Mail) {
	r.editSavedMail(ctx, s, func(mail receipts.Mail) receipts.Mail {
		mail = r.judgeMail(s, mail, m, mayHaveFailed)
		due = mail.Due()
		return mail
	})

	return r.giveUpExhausted(ctx, in, h, s, r.withoutUnread(ctx, in, h, s, due))
}

// withoutUnread drops the deliveries whose pull has failed to commit, from due and from the saved mail (RCPT-1.2).
func (r *Registry) withoutUnread(ctx context.Context, in *app.Inbox, h *Hook, s *Record, due receipts.Mail) receipts.Mail {
	if !slices.ContainsFunc(due, func(one receipts.Delivery) bool { return one.Uncommitted != receipts.Offer{} }) {
		return due
	}
	unread, err := peek(ctx, in, app.Pull{
		Due: true, Subscriber: s.Name, Also: s.SharedRoles(), MaxBytes: maxComingBytes,
		Wants: func(sub inbox.Subscription) bool { return readsSubscription(s, sub, h.worktrees) },
	})
	if err != nil {
		return due // a second copy is better than none
	}
	r.editSavedMail(ctx, s, func(mail receipts.Mail) receipts.Mail { return mail.WithoutOffered(unread) })
	return due.WithoutOffered(unread)
}

// restMoment describes an idle session for the rules of receipts.
func restMoment(s *Record, now time.Time) receipts.Moment {
	return receipts.Moment{Occasion: receipts.AtRest, Now: now, Transcript: s.Transcript, LastHookAt: time.UnixMicro(s.WorkedAt)}
}

// moment describes the waiter's idle session. A host starts the waiter together with its other hooks, so that start counts
// as a hook, even before the record has it.
func (w *Waiter) moment() receipts.Moment {
	m := restMoment(w.session, w.hook.Now())
	if w.startedAt.After(m.LastHookAt) {
		m.LastHookAt = w.startedAt
	}
	return m
}

// isAboutToFindLoss reports whether some mail will count as lost as soon as the session has rested. A wake-up waits for
// that, so that it has the older mail first.
func (w *Waiter) isAboutToFindLoss() bool {
	now, rested := w.moment(), w.moment()
	rested.Now = now.Now.Add(receipts.RestTime)
	return len(w.registry.dueMailAt(w.session, rested)) > len(w.registry.dueMailAt(w.session, now))
}

// dueMail returns the mail that an open session must get again. It stores nothing.
func (r *Registry) dueMail(s *Record, now time.Time) receipts.Mail {
	return r.dueMailAt(s, restMoment(s, now))
}

// dueMailAt is dueMail with the moment that applies if the session is idle.
func (r *Registry) dueMailAt(s *Record, atRest receipts.Moment) receipts.Mail {
	if s.Key == "" {
		return nil
	}
	mail := r.Records.SavedMail(s)
	if len(mail) == 0 || r.traces.Activity(s).InTurn || r.traces.GoesOnAfterStop(s) {
		return mail.Due()
	}
	return r.judgeMail(s, mail, atRest, true).Due()
}

// turnMail describes the mail that a session has received since its last successful turn.
func (r *Registry) turnMail(s *Record) (turn rules.TurnMail) {
	mail := r.Records.SavedMail(s).Where(func(one receipts.Delivery) bool { return one.MayFail })
	turn.Delivered = mail.LastPrintedAt()
	for _, one := range mail {
		turn.Repeats = max(turn.Repeats, one.Failures)
	}
	return turn
}
