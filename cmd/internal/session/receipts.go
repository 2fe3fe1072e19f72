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
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// This file gathers the facts by which package receipts judges saved mail.

// moment describes a hook for the rules of receipts.
func (c *hookCall) moment() receipts.Moment {
	s := c.session
	m := receipts.Moment{Now: time.Now(), Transcript: s.Transcript}
	switch {
	case c.isSessionStart() && c.Input.Source == "compact":
		m.Occasion = receipts.AtCompaction
		return m
	case c.isSessionStart():
		m.Occasion = receipts.AtResume
		return m
	case c.Event.Continues:
		m.Occasion = receipts.AtTurnEnd
	case c.Input.IsPrompt():
		m.Occasion = receipts.AtPrompt
		m.IsTyped = c.Input.Typed
		m.IsWakeUp = c.Input.HoldsMail
		m.IsNewTurn = c.Host.Sessions.PromptsBeginTurns
	default:
		m.Occasion = receipts.InTurn
	}

	m.Turn = c.Input.Turn
	if c.Host.Sessions.PromptsBeginTurns && s.Transcript != "" { // the hooks alone would doubt all mail of an interrupted turn
		m.Turn = receipts.UnnamedTurn
	}
	return m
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

// leavingMoment describes a conversation that no open session shows.
func leavingMoment(now time.Time) receipts.Moment {
	return receipts.Moment{Occasion: receipts.AfterLeaving, Now: now}
}

// judgeMail returns some saved mail of a conversation with the verdicts at a moment.
func (r *Registry) judgeMail(s *Record, mail receipts.Mail, m receipts.Moment) receipts.Mail {
	if len(mail) == 0 {
		return nil
	}
	lastTranscript := ""
	mail = mail.Edit(func(one *receipts.Delivery) {
		// A waiter may not know the transcript yet, and /cd moves it to another folder.
		if one.Transcript == "" || filepath.Base(one.Transcript) == filepath.Base(s.Transcript) {
			one.Transcript = s.Transcript
		}
		lastTranscript = cmp.Or(one.Transcript, lastTranscript)
	})

	examine := func(printed receipts.Printing) receipts.Evidence { return r.traces.Examine(s, printed) }
	failedAt := func() time.Time {
		return r.traces.LastFailure(&Record{Host: s.Host, Transcript: cmp.Or(s.Transcript, lastTranscript)}).At
	}
	hasNothingToSay := func(one receipts.Delivery) bool {
		isDueNote := one.IsAboutJobs && one.Cause != "" && one.Form != receipts.GoOn
		return isDueNote && r.noteOnJobs(s, receipts.Mail{one}, inbox.Program) == ""
	}
	return slices.DeleteFunc(mail.After(m, examine, failedAt), hasNothingToSay).Pruned()
}

// settle stores the verdicts at a moment, makes the inbox agree with them, and returns the saved mail.
func (r *Registry) settle(ctx context.Context, in *app.Internal, s *Record, m receipts.Moment) receipts.Mail {
	mail := r.editSavedMail(ctx, s, func(mail receipts.Mail) receipts.Mail { return r.judgeMail(s, mail, m) })
	return r.updateInbox(ctx, in, s, mail)
}

// settleIfChanged is settle for a moment without a hook. Such moments keep coming, so it writes only what is new.
func (r *Registry) settleIfChanged(ctx context.Context, in *app.Internal, s *Record, m receipts.Moment) receipts.Mail {
	mail := r.Records.SavedMail(s)
	if len(mail) == 0 || m.Occasion == receipts.AtRest && r.mayBeAtWork(s) {
		return mail
	}
	if domain.JSON(r.judgeMail(s, mail, m)) != domain.JSON(mail) {
		return r.settle(ctx, in, s, m)
	}
	return r.updateInbox(ctx, in, s, mail)
}

// mayBeAtWork reports whether only the hooks of an open session can judge its mail. An unattended run is never at rest.
// Neither is a host that shows a dialog, because it submits a pending wake-up when that closes (RCPT-3.4).
func (r *Registry) mayBeAtWork(s *Record) bool {
	return s.Headless || r.traces.Activity(s).InTurn || r.traces.IsOccupiedAfterStop(s)
}

// isAboutToFindLoss reports whether some mail will count as lost as soon as the session has rested. A wake-up waits for
// that, so that it has the older mail first.
func (w *Waiter) isAboutToFindLoss() bool {
	countAt := func(m receipts.Moment) int {
		return len(w.registry.savedMailAt(w.session, m).Where(func(one receipts.Delivery) bool { return one.Cause != "" }))
	}
	now, rested := w.moment(), w.moment()
	rested.Now = now.Now.Add(receipts.RestTime)
	return countAt(rested) > countAt(now)
}

// savedMail returns the saved mail of an open session with its present verdicts. It stores nothing.
func (r *Registry) savedMail(s *Record, now time.Time) receipts.Mail {
	return r.savedMailAt(s, restMoment(s, now))
}

// savedMailAt is savedMail with the moment that applies if the session is idle.
func (r *Registry) savedMailAt(s *Record, atRest receipts.Moment) receipts.Mail {
	if s.Key == "" {
		return nil
	}
	mail := r.Records.SavedMail(s)
	if len(mail) == 0 || r.mayBeAtWork(s) {
		return mail
	}
	return r.judgeMail(s, mail, atRest)
}

// turnMail describes the mail of a session's last turn, unless that has ended well.
func (r *Registry) turnMail(s *Record) rules.TurnMail {
	mail := r.Records.SavedMail(s).InTurn()
	return rules.TurnMail{Delivered: mail.LastPrintedAt(), Repeats: mail.Failures()}
}
