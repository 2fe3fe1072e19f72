package service

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/internal/domain/notify"
	"github.com/tundish-go/tundish/internal/session"
	"github.com/tundish-go/tundish/internal/session/notifier"
)

const (
	notifyRefresh = 5 * time.Second // a wait and the rate limit end without any change
	notifyLetters = 50
)

// Notify runs a command for each new entry of Stuck, for as long as a session is open, the poller
// runs, a question blocks its sender or a notification is unfinished. It returns at once if another process does that.
// starter is the key of the session whose variables this process has, if any. settings may change
// meanwhile; without a person, it is the one whom agents are told to ask (NOTIFY-3).
func (s *Service) Notify(ctx context.Context, starter string, settings func() (person string, command []string, err error)) error {
	n, err := notifier.Take(ctx, s.Sessions.Records, s.Sessions.Release)
	if n == nil {
		return err
	}
	defer n.Close()
	var seen [4]any
	var looked time.Time
	return s.Wait(ctx, func(ctx context.Context, _ bool) (app.Step, error) {
		stored, err := s.Inbox.Version(ctx)
		sessions, working := s.Sessions.TurnFingerprint()
		next := app.Rest
		commands := n.Running()
		if working || commands > 0 { // no hook and no write tells of a dialog, or of a command's end
			next = app.Soon
		}
		// The poller is asked for before the entries, so that the last result that it stores is notified.
		pollerRuns := s.Sessions.PollerPID() != 0
		version := [4]any{stored, sessions, commands, pollerRuns}
		if err == nil && version == seen && time.Since(looked) < notifyRefresh {
			return next, nil
		}
		seen, looked = version, time.Now()
		person, command, broken := settings()
		if !n.HoldsLock() || broken == nil && command == nil {
			return app.Done, nil
		}
		s.Sessions.RecordFailedTurns(ctx)
		blocking := 0
		if broken == nil { // otherwise the user is in the middle of an edit
			blocking, err = s.tell(ctx, n, cmp.Or(person, s.Sessions.Person()), command)
		}
		if s.Sessions.AnyLiving(func(open *session.Record) bool { return open.Key == starter }) {
			return next, err
		}
		unfinished := pollerRuns || broken == nil && n.Unfinished()
		if blocking == 0 && !unfinished && !s.Sessions.AnyLiving(func(*session.Record) bool { return true }) {
			return app.Done, err
		}
		n.Retire(ctx)
		return next, err
	})
}

func (s *Service) tell(ctx context.Context, n *notifier.Notifier, person string, command []string) (blocking int, err error) {
	stuck, err := s.stuckWithRecentMail(ctx, person)
	if err != nil {
		return 0, err
	}
	now := s.o.Now().Local()
	var entries []notify.Entry
	for _, need := range stuck.Findings(now) {
		entry := notify.Entry{Key: need.Key, Text: need.NotificationText(), Agent: cmp.Or(need.Agent, need.Message.From), Topic: need.topic(), Once: need.Once}
		if need.Message.From != "" {
			entry.Text += fmt.Sprintf(" (tundish reply %d)", need.Message.ID)
		}
		if !need.Message.Blocks {
			entry.Sent = need.Message.At
		}
		entries = append(entries, entry)
	}
	return stuck.BlockingCount(), n.Notify(ctx, command, s.Sessions.Home, entries, s.o.Now)
}

// topic says in a few words what an entry of Stuck is about.
func (n Finding) topic() string {
	switch {
	case n.Message.Blocks:
		return "question"
	case n.Message.ID != 0:
		return "message"
	}
	return cmp.Or(n.Topic, "alert")
}
