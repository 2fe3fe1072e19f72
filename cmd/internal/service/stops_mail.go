package service

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/domain/stops"
	"github.com/tundish-go/tundish/cmd/internal/session/turns"
)

// maxRecentLetters is how many of the newest messages can end or delay a stop.
const maxRecentLetters = 200

// recentMail holds the newest messages until the inbox changes, so that an idle notifier reads none.
type recentMail struct {
	mu      sync.Mutex // guards the fields below
	version any
	letters []app.Letter    // the oldest first
	doneAt  map[int64]int64 // by message: the Unix second of its ack, once that was needed
}

// addMail adds the facts about the messages of a session's task to it. notifiedName is the setting notify.as. A
// message to another of the user's names is not in the reader's list, so it cannot stand for the stop there.
func (s *Service) addMail(ctx context.Context, one *turns.Observed, open []turns.Observed, reader, notifiedName string) error {
	recent := &s.recentMail
	recent.mu.Lock()
	defer recent.mu.Unlock()
	if err := recent.refresh(ctx, s.Inbox); err != nil {
		return err
	}

	name, givenAt, endedAt := one.Session.Name, time.UnixMicro(one.GivenAt).Unix(), time.UnixMicro(one.EndedAt).Unix()
	isUser := func(who string) bool { return who == reader || who == notifiedName || who == s.Sessions.Person() }
	for i, l := range recent.letters {
		isAnswer := func(later app.Letter) bool { return later.From == l.To && later.To == name }
		switch {
		case l.At < givenAt:
		case l.To == name && l.Re != 0 && l.At < endedAt && isUser(l.From): // no hook sees what send --wait prints
			one.RepliedAt = time.Unix(l.At, 0).UnixMicro()
		case l.To == name:
			one.IsAnswered = one.IsAnswered || s.answersStop(l, time.UnixMicro(one.EndedAt))
		case l.From != name:
		case l.To == reader:
			one.CalledUntil = max(one.CalledUntil, recent.calledUntil(ctx, s.Inbox, l, one.Now))
		case isUser(l.To):
		case l.Re == 0 && !l.Done && !slices.ContainsFunc(recent.letters[i:], isAnswer):
			one.Questions = append(one.Questions, s.questionOf(l, open))
		}
	}
	return nil
}

// answersStop reports whether the user wrote a message after a turn had ended. Mail that was read may have begun that
// turn, so it is judged by this machine's clock: a database server that is ahead must not hide a stop.
func (s *Service) answersStop(l app.Letter, endedAt time.Time) bool {
	if !s.Sessions.Turns.IsUsers(l.Message, l.At) {
		return false
	}
	if l.Unread {
		return l.At >= endedAt.Unix()
	}
	return s.Sessions.Turns.WasSentAfter(l.Message, l.At, endedAt)
}

// questionOf describes an unanswered message to another agent.
func (s *Service) questionOf(l app.Letter, open []turns.Observed) stops.Question {
	q := stops.Question{SentAt: time.Unix(l.At, 0).UnixMicro()}
	switch reader, isOpen := findOpen(open, l.To); {
	case !isOpen:
		q.IsFutile = s.IsClosed(l.To)
	case time.UnixMicro(reader.GivenAt).Unix() > l.At: // what it does now is other work
	case reader.IsAtWork:
		q.ActiveAt = reader.Now
	default:
		q.ActiveAt = reader.WorkedAt
	}
	return q
}

func (r *recentMail) refresh(ctx context.Context, in *app.Internal) error {
	version, err := in.Version(ctx)
	if err != nil || version != nil && version == r.version {
		return err
	}
	thread, err := in.Conversation(ctx, app.Conversation{Limit: maxRecentLetters})
	if err == nil {
		r.version, r.letters, r.doneAt = version, thread.Letters, map[int64]int64{}
	}
	return err
}

// calledUntil returns the Unix microsecond at which a message was sent, or until which its sender has waited for
// the answer.
func (r *recentMail) calledUntil(ctx context.Context, in *app.Internal, l app.Letter, now int64) int64 {
	if l.Until == 0 {
		return time.Unix(l.At, 0).UnixMicro()
	}
	return min(time.Unix(l.Until, 0).UnixMicro(), r.openUntil(ctx, in, l, now))
}

// openUntil returns the Unix microsecond at which a message was answered or acked, or now if it is open.
func (r *recentMail) openUntil(ctx context.Context, in *app.Internal, l app.Letter, now int64) int64 {
	if !l.Done {
		return now
	}
	if _, isKnown := r.doneAt[l.ID]; !isKnown {
		r.doneAt[l.ID] = l.At
		item, _ := in.Item(ctx, l.ID) // without it, the message counts as dealt with at once
		for _, ack := range item.Acks {
			if ack.Owner == l.To {
				r.doneAt[l.ID] = ack.At
			}
		}
	}
	return time.Unix(r.doneAt[l.ID], 0).UnixMicro()
}
