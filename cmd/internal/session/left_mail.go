package session

import (
	"context"
	"slices"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/receipts"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/host"
)

// This file looks after the saved mail of conversations that no open session shows.

// leftConversations returns the conversations that have saved mail, but that no open session of their name shows. name
// selects one name, or all if it is empty. known has records that may be among them. They are preferred, and only they lead
// to the mail of an earlier release.
func (r *Registry) leftConversations(name string, open, known []*Record) (left []*Record) {
	for _, s := range slices.Concat(known, r.Records.ConversationsWithSavedMail(name)) {
		isSame := func(other *Record) bool {
			return other.Name == s.Name && other.Host == s.Host && other.Conversation == s.Conversation
		}
		isLeft := (name == "" || s.Name == name) && !slices.ContainsFunc(open, isSame)
		if isLeft && !slices.ContainsFunc(left, isSame) && len(r.Records.SavedMail(s)) > 0 {
			left = append(left, s)
		}
	}
	return left
}

// leavingMoment describes a conversation that no open session shows, for the rules of receipts.
func leavingMoment() receipts.Moment {
	return receipts.Moment{Occasion: receipts.AfterLeaving, Now: time.Now()}
}

// leftItems counts, by name, the items that wait for the next conversation. The arguments are those of leftConversations.
func (r *Registry) leftItems(open, known []*Record) map[string]int64 {
	counts := map[string]int64{}
	for _, left := range r.leftConversations("", open, known) {
		if count := r.judgeMail(left, r.Records.SavedMail(left), leavingMoment(), true).ForNextConversation().Count(); count > 0 {
			counts[left.Name] += count
		}
	}
	return counts
}

// carrySavedMail gives a conversation that has just entered the mail that earlier ones of its name have lost, because a
// user often begins a new conversation after Esc or an expired login (RCPT-4.1). before is the record that its session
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
		m := leavingMoment()
		m.IsMoved = movedFrom != nil && left.Conversation == movedFrom.Conversation
		m.IsCopied = m.IsMoved || left == before && h.Input.Source == "fork"

		var carried receipts.Mail
		r.editSavedMail(ctx, left, func(mail receipts.Mail) receipts.Mail {
			mail = r.judgeMail(left, mail, m, true)
			if left == before {
				mail = mail.AfterSwitch(switchTo(h.Host, s))
			}
			carried = mail.ForNextConversation()
			return carried
		})
		if len(carried) == 0 {
			continue
		}
		if r.Records.EditSavedMail(ctx, s, func(mail receipts.Mail) receipts.Mail { return append(mail, carried...) }) == nil {
			r.editSavedMail(ctx, left, func(receipts.Mail) receipts.Mail { return nil })
		}
	}

	// A session that an earlier release has begun may still have that release's waiter.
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
