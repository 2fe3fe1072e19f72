package session

import (
	"context"
	"slices"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/receipts"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/host"
)

// This file passes the saved mail of a conversation that was left to the next one under its name.

// isSameConversation returns a function that recognizes the records that share the saved mail of s.
func isSameConversation(s *Record) func(*Record) bool {
	return func(other *Record) bool {
		return other.Name == s.Name && other.Host == s.Host && other.Conversation == s.Conversation
	}
}

// leftConversations returns the conversations of a name that have saved mail, but that no open session shows. known has
// records that may be among them. They are preferred, and only they lead to mail that 0.9.0 has saved.
func (r *Registry) leftConversations(name string, open, known []*Record) (left []*Record) {
	for _, s := range slices.Concat(known, r.Records.ConversationsWithSavedMail(name)) {
		isLeft := s.Name == name && !slices.ContainsFunc(open, isSameConversation(s))
		if isLeft && !slices.ContainsFunc(left, isSameConversation(s)) && len(r.Records.SavedMail(s)) > 0 {
			left = append(left, s)
		}
	}
	return left
}

// carrySavedMail gives a conversation that has just entered what is saved about the mail that earlier ones of its name have
// lost, so that it stays quiet after Esc, and hears of mail in doubt (RCPT-4.1). before is the record that its session
// had until now, and is empty for a new session. movedFrom is the record of its predecessor, or nil. It runs under the
// store's lock.
func (r *Registry) carrySavedMail(ctx context.Context, h *Hook, set *rules.KnownSessions, before, movedFrom, s *Record) {
	if !savesMail(s) {
		return
	}
	open, ended := set.SplitEnded()
	known := append([]*Record{before}, ended...)
	if closed := r.Records.ClosedAs(s.Name); closed != nil {
		known = append(known, closed)
	}

	for _, left := range r.leftConversations(s.Name, open, known) {
		m := leavingMoment(time.Now())
		m.IsMoved = movedFrom != nil && left.Conversation == movedFrom.Conversation
		m.IsCopied = m.IsMoved || left == before && h.Input.Source == "fork"

		var passing receipts.Mail
		r.editSavedMail(ctx, left, func(mail receipts.Mail) receipts.Mail {
			mail = r.judgeMail(left, mail, m)
			if left == before {
				mail = mail.AfterSwitch(switchTo(h.Host, s))
			}
			var staying receipts.Mail
			passing, staying = mail.Bequeath()
			return slices.Concat(passing, staying)
		})
		if len(passing) == 0 {
			continue
		}
		if r.Records.EditSavedMail(ctx, s, func(mail receipts.Mail) receipts.Mail { return append(mail, passing...) }) == nil {
			r.forget(ctx, left, passing)
		}
	}

	// A session that was open before an upgrade may have mail in the files of 0.9.0.
	if isNew := before.Key == ""; isNew && len(r.Records.SavedMail(s)) == 0 {
		s.HasCurrentMailFiles = true
	}
}

// switchTo describes the change of a session to the conversation that it shows now.
func switchTo(agentHost host.Host, s *Record) receipts.Switch {
	change := receipts.Switch{Now: time.Now(), Transcript: s.Transcript, Offset: host.TranscriptEnd(s.Transcript)}
	if agentHost.Sessions.Detached {
		change.OpenedAt = agentHost.Sessions.Loaded(s.Trace)[s.Conversation]
	}
	return change
}
